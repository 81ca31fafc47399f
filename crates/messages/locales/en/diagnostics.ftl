## Times on the command line

time-invalid = expected a time such as 30m, '2 hours ago', yesterday, 14:05 or '2026-11-20 14:05:00' (UTC, unless it has an offset)

## quorate logs

logs-empty = No log entries match.
logs-resumed = reachable again; continuing its log
note-logs-retrying = cannot read its log, retrying in the background: { $error }
note-logs-unknown-component = "{ $name }" is not a component, service or unit with logs in this cluster. Choose one of: { $names }
note-logs-not-on-hosts = the selected units run only on { $hosts }. Change or omit --host
note-logs-empty-range = --since is later than --until. Give an earlier --since; a duration such as 1h means that long ago
note-logs-too-many-lines = --lines must be at most { $limit }. To read more, divide the period with --since and --until
note-logs-truncated = older entries were omitted because the output reached its limit. Select a component, a host or a shorter period
note-logs-search-incomplete = the search reached its time limit, and covers only the entries after { $at }. To search earlier entries, add --until @{ $second }, or select a component
note-logs-bad-priority = unknown priority. Use a number from 0 to 7, or one of: { $names }
note-logs-no-host = cannot read the logs of any selected host. Restore SSH access, then retry
note-logs-timeout = journalctl returned no entry within { $seconds } s. Check the host's load and disk

## quorate config

config-revision = revision { $generation }
config-identical = No differences between { $old } and { $new }.
config-column-revision = REVISION
config-column-time = APPLIED AT
config-column-operator = APPLIED BY
config-current = current
config-password-question = SSH password of { $user }
config-sudo-question = sudo password of { $user }
note-config-needs-source = cannot find the cluster: { $path } is missing or empty. Specify a cluster file, or any host of the cluster with --ssh [USER@]ADDRESS
note-config-bad-destination = invalid value for { $option }: expected [USER@]ADDRESS[:PORT] with an IP address, such as root@10.88.0.11
note-config-entry-unreachable = cannot connect to the host given with --ssh. Check its address and port, or use another host of the cluster
note-config-not-a-member = { $host } does not belong to a Quorate cluster. Check the address
note-config-no-control-host = { $host } does not store the cluster file, and no control host could be read with the same login. Give the address of a control host with --ssh
note-config-no-revision = revision { $generation } is not stored on the reachable control hosts. Choose one of: { $stored }
note-config-incomplete = some control hosts were not read. They may store revisions that are missing here, including a newer one
note-config-key-missing = the file uses the SSH key { $path }, which does not exist on this machine. Set ssh.keyFile to your own key before you use the file
note-config-ssh-login-refused = login as { $user } { $with ->
        [password] with a password
        [key] with the key { $keys }
       *[keys] with the keys { $keys }
    } was refused; the server { $left ->
        [none] offers no other authentication method. Check the user name, and select a key with -i FILE or a password with --ask-password
        [second] requires { $methods } as a second factor, which is not supported
       *[other] accepts { $methods }. Check the user name, and select a key with -i FILE or a password with --ask-password
    }
note-config-ssh-key-missing = file not found. Specify your key with -i FILE, add it to ssh-agent with `ssh-add`, or use --ask-password
note-config-ssh-key-encrypted = it requires a passphrase, but this session is not interactive. Run in a terminal, or add the key to ssh-agent with `ssh-add`
note-config-ssh-login-cut = the server disconnected while authenticating { $user }: too many attempts, or the account is locked. If ssh-agent holds many keys, select one with -i FILE
note-config-ssh-sudo-password-needed = a password is required; add --ask-sudo-password, or NOPASSWD in sudoers

## quorate support-bundle

support-written = Wrote { $path } ({ $kib } KiB).
support-review = Known secrets were removed. The archive still contains host names, addresses and application logs: review it before you share it.
note-support-collecting = Collecting status, configuration and logs from { $hosts ->
        [one] 1 host
       *[other] { $hosts } hosts
    }…
note-support-exists = cannot write { $path }: it already exists. Choose another name with --output
note-support-missing = not collected: { $error }
note-support-truncated = { $files ->
        [one] 1 log file lacks its
       *[other] { $files } log files lack their
    } older entries; see manifest.json. To include them, raise --lines, or select a shorter period with --since and --until
note-support-too-large = the bundle has reached its limit of { $mib } MiB. Select a shorter period with --since
note-support-no-state = no control host supplied the cluster's secrets. Only the values in the reachable hosts' secret files, those on this machine, and common patterns were redacted; review the logs carefully
note-support-logs-withheld = the secrets in these logs cannot be redacted, because neither a control host nor this host supplied them. Restore access to a control host, then retry
note-support-private-withheld = this host did not supply its copies of private file sources, so their contents cannot be redacted from its logs. Retry when the host responds
note-support-private-unread = files from private sources that are unreadable or exceed the limits: { $count }. Their contents may not be redacted. Review the logs of their services before you share the bundle
note-support-rotated = `quorate secret rotate` ran at { $at }. Quorate no longer knows the old values, so earlier log entries may still contain them. Review the logs before you share the bundle, or use a later --since
note-source-empty = the directory { $path } contains no files, so `quorate apply` removes all files that were deployed from it on every host. If that is not intended, restore or rebuild its contents first
note-support-unreadable-revision = this version of Quorate cannot parse the revision, so it cannot remove its secrets
