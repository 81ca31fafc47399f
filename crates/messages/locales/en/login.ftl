## The way to a host: connection, host key, login, sudo, helper. The host's name stands in front of each.

note-at-host = { $host }: { $error }
note-ssh-said = { $text }
note-ssh-not-utf8 = line { $line } is not valid UTF-8 (probably { $encoding }); save the file as UTF-8
note-ssh-binary = it is a binary file, not text
note-ssh-text-cut-off = line { $line } ends in the middle of a character: the file is truncated; copy or save it again
note-ssh-damaged-utf16 = it is invalid UTF-16; save the file as UTF-8

note-ssh-unreachable = { $error } ({ $address })
note-ssh-connection-refused = connection refused, no SSH server is listening
note-ssh-no-route = no route to host, it is powered off or on another network
note-ssh-no-network = this machine has no route to that network
note-ssh-bastion-answers = the bastion cannot forward the connection: { $error }
note-ssh-bastion = through the bastion { $bastion }: { $error }
note-ssh-timeout = no response from { $address } within { $seconds } s while { $phase ->
        [connect] connecting
        [login] logging in
        [start] starting the helper
        [upload] uploading the helper
       *[finish] stopping the helper
    }
note-ssh-handshake = the SSH handshake with { $address } failed: { $error }. Check the port, and whether sshd is overloaded
note-ssh-lost = the SSH connection was lost: { $error }
note-ssh-closed = connection closed
note-ssh-silent = the host stopped responding
note-ssh-nothing-common = no { $kind } algorithm in common; the server offers only { $theirs }
note-ssh-name-unknown = the name cannot be resolved

note-ssh-config-used = this attempt took { $settings } from the settings for { $alias }, and the rest from the cluster file
note-ssh-config-tried = also failed with { $settings } from the settings for { $alias }, and the rest from the cluster file: { $error }
note-ssh-config-unused = also failed without this file, with only the cluster file's settings: { $error }
note-ssh-config-overridden = { $settings } was not used, because the cluster file takes precedence. To use it, remove `user`, `port` or `keyFile` from `ssh` there
note-ssh-config-skipped = { $settings } was not tried: it applies to every host, and this host has been reached without it. To use it, name the host in a `Host` line
note-ssh-config-no-settings = no settings apply to { $host } ({ $address }). To use a key from this file, add that name or address to a `Host` line with `IdentityFile`
note-ssh-config-unusable = the file was ignored: { $error }
note-ssh-config-no-client = reading it requires the `ssh` command; install the OpenSSH client
note-ssh-config-writable = other users can modify it; make sure that you own it, and run `chmod 600 { $path }`
note-ssh-config-timeout = `ssh -G { $alias }` did not finish within { $seconds } s; check the file's `Match exec` commands
note-ssh-config-key-missing = file not found. Correct `IdentityFile` in ~/.ssh/config
note-ssh-config-proxy-command = ProxyCommand (for { $alias }) is not supported; use ProxyJump, or `ssh.bastion` in the cluster file
note-ssh-config-identity-agent = IdentityAgent is not supported; set SSH_AUTH_SOCK to that socket
note-ssh-config-certificate-file = CertificateFile is not supported; save the certificate next to its key as KEY-cert.pub, or add it to ssh-agent
note-ssh-config-jump-loop = ProxyJump loops at { $alias }, or has more than 8 hops; set `ProxyJump none` for the first jump host
note-ssh-config-other-machine = { $endpoint } is another machine: it does not have the address { $address }. Correct HostName, or use the address in the `Host` line

note-ssh-host-key-unknown = its SSH host key ({ $algorithm }) { $fingerprint } is not known yet; compare it with `ssh-keygen -lf` on the host's console, then confirm it or use --accept-new-host-keys
note-ssh-host-key-changed = the SSH host key of { $location } has changed: pinned { $pinned }, offered ({ $algorithm }) { $fingerprint }. The host was reinstalled, or this is a man-in-the-middle attack; nothing was sent to it. If you reinstalled it, remove the old key (line { $line }) with `ssh-keygen -f { $file } -R '{ $location }'`, then retry
note-ssh-host-key-revoked = the SSH host key of { $location } ({ $algorithm }) { $fingerprint } is revoked in line { $line } of { $file }: the server may be an impostor, so nothing was sent to it. Give the host a new key, or remove the line if it is wrong
note-ssh-host-key-unclear = cannot verify the SSH host key of { $location } ({ $algorithm }) { $fingerprint }: line { $line } of { $file } is malformed and may refer to this host, so nothing was sent to it. Fix or remove the line
note-known-hosts-line = line { $line } of { $path } is not a valid host key entry and is not trusted. Fix or remove it
note-ssh-known-hosts = cannot use the pinned host keys in { $path }: { $error }

note-ssh-key-file = cannot use the key { $path }: { $error }
note-ssh-key-public = it is a public key, but the private key is required: { $agent ->
        [none] specify the private key, usually the same path without .pub, or start ssh-agent and add it there (SSH_AUTH_SOCK is not set)
        [silent] specify the private key, usually the same path without .pub; ssh-agent is not responding ({ $error })
       *[lacks] specify the private key, usually the same path without .pub, or add it to ssh-agent, which does not hold it (`ssh-add -l` lists its keys)
    }
note-ssh-key-missing = file not found. Set keyFile to your key, or omit keyFile and add the key to ssh-agent with `ssh-add`
note-ssh-key-encrypted = it requires a passphrase, but this session is not interactive. Run in a terminal, add the key to ssh-agent with `ssh-add`, or set passphraseFrom
note-ssh-key-wrong-passphrase = incorrect passphrase
note-ssh-key-old-encryption = it uses an unsupported legacy encryption format. Convert it by running `ssh-keygen -p -f` with its path
note-ssh-key-none = no key found; expected an ed25519, ECDSA or RSA private key in OpenSSH, PEM or PuTTY format
note-ssh-key-damaged = the key is corrupt or of an unsupported type ({ $error }); expected an ed25519, ECDSA or RSA private key in OpenSSH, PEM or PuTTY format
note-ssh-not-signed = ssh-agent refused to sign with the key { $key } ({ $error }). Check whether the confirmation was declined or the agent is locked

note-ssh-login-refused = login as { $user } { $with ->
        [password] with a password
        [key] with the key { $keys }
       *[keys] with the keys { $keys }
    } was refused; the server { $left ->
        [none] offers no other authentication method. Check `ssh.user`, and that the account accepts this key or password
        [second] requires { $methods } as a second factor, which is not supported
       *[other] accepts { $methods }. Check `ssh.user`, and that the account accepts this key or password
    }
note-ssh-login-cut = the server disconnected while authenticating { $user }: too many attempts, or the account is locked. If ssh-agent holds many keys, select one with keyFile
note-ssh-no-command = the SSH server refuses to run a command for { $user }: { $error }
note-ssh-no-channel = { $error }; MaxSessions in sshd_config may be reached
note-ssh-commands-forbidden = this account is not allowed to run commands

note-ssh-shell = the login shell of { $user } did not run the command ({ $exit }){ $said ->
        [no] {""}
       *[yes] ; output: { $output }
    }
note-ssh-shell-noise = unexpected output
note-ssh-exit-status = exit status { $status }
note-ssh-exit-signal = killed by SIG{ $signal }
note-ssh-exit-refused = never started
note-ssh-not-root = { $user } is not root; log in as root or set `sudo` for this host
note-ssh-sudo = sudo for { $user }: { $error }
note-ssh-sudo-password-needed = a password is required; add passwordFrom under sudo in the cluster file, or NOPASSWD in sudoers
note-ssh-sudo-password-wrong = the password is wrong
note-ssh-sudo-not-allowed = the account may not run commands as root; add it to the group sudo or to sudoers (sudo says: { $output })
note-ssh-sudo-needs-tty = sudoers requires a terminal; remove `requiretty` for this account
note-ssh-sudo-missing = it is not installed; install it, or log in as root
note-ssh-sudo-stuck = no response to the command; output: { $output }
note-ssh-sudo-other = it failed: { $output }

note-ssh-architecture = the architecture { $remote } is not supported. Use hosts with one of these: { $program }
note-ssh-host-binary = this machine has no usable host binary for { $architecture }: { $error }. Install a Quorate package that includes quorate-linux-{ $architecture }, or build that file from this release's sources with `make host-binaries` and set QUORATE_HOST_BINARIES to its directory
note-ssh-host-binary-missing = it is not in { $directories }
note-ssh-host-binary-unreadable = cannot read { $path }: { $error }
note-ssh-host-binary-invalid = { $path } is not a complete Linux executable for { $architecture }
note-ssh-host-binary-unprotected = another user could modify { $path }, which would run as root on the hosts (it must belong to you or root, and must not be world-writable)
note-ssh-host-binary-release = { $path } belongs to release { $found }, but this binary is { $expected }
note-ssh-host-binary-unidentified = { $path } is not a Quorate binary of release { $expected }
note-ssh-helper-directory = the helper's directory { $directory } must be an absolute path containing only letters, digits, `/`, `.`, `_` and `-`
note-ssh-upload = cannot install the helper in { $directory } ({ $step ->
        [directory] creating the directory
        [write] writing the file
        [checksum] checksum mismatch
        [install] moving the file into place
       *[other] { $step }
    }){ $said ->
        [no] {""}
       *[yes] ; output: { $output }
    }
note-ssh-helper-ended = the helper exited ({ $exit }){ $said ->
        [no] {""}
       *[yes] ; output: { $output }
    }
note-ssh-helper-done = the helper exited
note-ssh-frame-large = a message of { $bytes } bytes is too large to send (at most { $limit })
note-ssh-frame-garbage = the helper sent an invalid message starting with { $text }

## Secrets that are read on this machine

passphrase-question = Passphrase for { $path }
passphrase-again = Incorrect passphrase. Passphrase for { $path }
note-secret-file-empty = the password file { $path } { $what ->
        [file] is empty
       *[line] has an empty first line
    }. No login was attempted. Put the password on the first line, then retry
note-secret-file-encoding = the password file { $path } is not valid UTF-8. No login was attempted. Save it as UTF-8, then retry
note-secret-env-empty = the environment variable { $name } is empty. Set it to the password, then retry
