component-external = external database
note-external-silent = the database { $database } is unreachable from this host ({ $error }), so the platform cannot store data. Check the network, and contact the database administrator
note-external-denied = the database { $database } now denies access to `{ $user }` from this host ({ $error }): the password was changed or the account was removed. Update passwordFrom, then run `quorate apply`
note-external-refuses = the database { $database } rejected this host: { $error }
note-external-read-only = the database { $database } is read-only (read_only is on): a failover is in progress, or the address points to a replica
note-external-no-password = cannot read the password for the database { $database } from { $path } ({ $error }). Run `quorate apply`
