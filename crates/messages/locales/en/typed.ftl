# Slips of typing in a cluster file, and failure domains that look alike. The codes are listed in crates/model/src/codes.rs.

problem-yaml-tab = This line is indented with a tab.
    .reason = YAML only allows spaces for indentation.
    .hint = Use two spaces per level; most editors can insert spaces for the tab key.

problem-yaml-hyphen = A space is missing after the hyphen.
    .reason = Without the space, the hyphen is part of the value and does not start a list item.
    .hint = Start every list item with `- `.

problem-yaml-backslash = Invalid escape sequence in a double-quoted string.
    .reason = In double quotes, a backslash starts an escape sequence such as "\n".
    .hint = Use single quotes, where a backslash is literal.

problem-yaml-sign = A value cannot begin with `{ $sign }`.
    .reason = This character is reserved in YAML.
    .hint = Put the value in single quotes.

problem-odd-character = { $character ->
        [wide-colon] A full-width colon
        [wide-comma] A full-width comma
        [wide-hyphen] A full-width hyphen
        [wide-quote] A full-width quotation mark
        [wide-space] A full-width (ideographic) space
        [wide-letter] A full-width letter or digit
        [wide-sign] A full-width punctuation mark
        [dash] A dash
        [curly-quote] A curly quotation mark
        [ellipsis] An ellipsis
        [no-break-space] A non-breaking space
        [odd-space] An unusual space
        [direction] An invisible text direction mark
        [invisible] An invisible character
       *[other] A non-ASCII letter
    } ({ $code }) is not allowed here.
    .reason = It is invisible or resembles another character, but is parsed differently.
    .hint = { $meant ->
        [none] Delete it, and type the word again.
        [space] Replace it with an ordinary space.
       *[other] Replace it with `{ $meant }`, typed with the input method switched off.
    }

problem-lost-characters = The name `{ $name }` contains replacement characters.
    .reason = The file was opened or saved in the wrong encoding, so different names may now look the same.
    .hint = Retype the names or restore an older copy, and save the file as UTF-8.

problem-other-tool = { $tool ->
        [markup] This is a web page or another XML file
        [TOML] This is a TOML file
        [settings] This is a list of settings, such as .env
        [kubectl] This is a kubeconfig for kubectl
        [Rainbond] This is a manifest for Rainbond's operator
        [Cloudpods] This is a configuration of ocboot, the installer of Cloudpods
       *[other] This is a file for { $tool }
    }, not a Quorate cluster file.
    .reason = Quorate reads YAML that begins with apiVersion: quorate.dev/v1alpha1, and lists the hosts and their roles.
    .hint = Start with `quorate init --preset three-node`, and copy in your host names and addresses.

problem-misplaced-key = `{ $key }` is at the top level, but belongs under `{ $under }`.
    .reason = YAML uses indentation for nesting.
    .hint = Indent it, and all lines that belong to it, by two more spaces.

problem-key-of-another = `{ $key }` does not belong here.
    .reason = It is not a cluster-wide setting.
    .hint = { $key ->
        [backup] Move it under `database`; for Kubernetes without a database, under `platform`.
       *[etcd] Move it under `platform`, next to `kind: kubernetes`.
    }

problem-merge-conflict = Unresolved Git merge conflict.
    .reason = The lines starting with <<<<<<<, ======= and >>>>>>> mark conflicting changes.
    .hint = Keep one version, and delete the markers.

problem-placeholder = Found an unquoted template or placeholder instead of a value.
    .reason = Quorate only expands quoted templates under a service's `run`. It does not expand environment variables or other tools' templates.
    .hint = Under `run`, quote a value that starts with braces. Elsewhere, use a literal value or render the file with your template tool first. For passwords, use `passwordFrom`.

problem-not-decimal = `{ $written }` is not a plain decimal number.
    .reason = Some YAML parsers read it as { $meant }, and others reject it.
    .hint = Use digits only, such as { $meant } if that is what you mean.

problem-path-windows = This is a Windows path.
    .reason = Quorate runs on Linux and cannot open it.
    .hint = Use a Linux path with forward slashes, such as ./dir/file or ~/dir/file. Under WSL, drive C: is /mnt/c.

problem-path-url = This is a URL, not a path.
    .reason = A local file path is required.
    .hint = Use the path of a local file, without file://. Download a remote file first.

problem-path-home = Only `~/`, your own home directory, is expanded.
    .reason = Expanding another user's home directory requires a shell.
    .hint = Use an absolute path, such as /home/admin/.ssh/id_ed25519.

problem-stray-end = The value ends with `{ $sign }`.
    .reason = Outside brackets and braces, this character becomes part of the value.
    .hint = Delete it: lines need no terminator.

problem-path-variable = Variables are not expanded in paths.
    .reason = The cluster file must not depend on the shell environment.
    .hint = Use a literal path; `~/` is your home directory.

failure-domains-respelled = failure domains with nearly identical names are treated as one. Use one spelling, or clearly different names if they are separate domains
failure-domain-respelled = `{ $written }` counts as `{ $taken }` ({ $hosts })
failure-domains-respelled-more = and { $count } more
failure-domain-kinds = some failure domain types are only set on some hosts: { $kinds }. If they mean the same, use one key; otherwise a single location counts as several

note-file-too-large = { $path } exceeds the size limit of { $mib } MiB. Check that it is the right file
note-file-is-no-page = `{ $path }` exists and is not a Quorate report, so it was not overwritten. Choose another file
note-file-not-text = { $path } { $why ->
        [other] is not valid UTF-8 (probably { $encoding }, line { $line }); save it as UTF-8
        [mixed] is UTF-8, but line { $line } is probably { $encoding }; retype that line
        [wrong] declares the encoding { $encoding }, but line { $line } does not match it; save it as UTF-8
        [unknown] declares the unknown encoding { $encoding }; save it as UTF-8
        [damaged] is invalid UTF-16; save it as UTF-8
        [cut] is truncated in the middle of a character (line { $line }); copy or save it again
        [zeroes] contains NUL bytes (line { $line }), which can result from a power failure; restore an older copy
       *[binary] is a binary or compressed file, not text; check that it is the right file
    }
note-model-unreadable = cannot read { $path }: { $error }. Specify a fault tree in Open-PSA format
note-predictions-unreadable = cannot read predictions from { $path }: { $error }. Use a file saved by an earlier drill
note-key-unreadable = cannot read { $path }: { $error }. Specify the backup key file
apply-would-refuse = `apply` would refuse this: { $why }
end-of-life = end of life, with no further security fixes: { $versions }. Use supported versions if your platform accepts them; see docs/deploy/kubernetes.md
tls-empty = `tls` of endpoint { $endpoint } has no value, so TLS is disabled. Set `tls: {"{}"}` for a certificate from the cluster CA, or remove the key
doubts-more = and { $count } more similar warnings
problem-unquoted-variable = A value with a variable must be quoted.
    .reason = Without quotes, YAML reads the braces as a mapping.
    .hint = Quote the whole value, for example "{"{{ host.name }}"}". Variables work in `command`, `args`, `env` and `files`.

problem-unknown-time-zone = Unknown time zone `{ $zone }`.
    .reason = The value must be a name from the IANA time zone database.
    .hint = { $nearest ->
        [none] Write a name such as Asia/Shanghai or UTC.
       *[other] Did you mean { $nearest }?
    }

problem-port-mapping = Cannot map port { $outer } to port { $inner }.
    .reason = Services use the host's network. Only the gateways forward one port to another.
    .hint = For HTTP, write `publish: ["{ $outer }:{ $inner }"]` under the service; the endpoint must have port { $outer }. Otherwise write `ports: [{ $inner }]`, and connect to that port.

problem-compose-key = `{ $key }` is not supported.
    .reason = Quorate reads only those Compose keys and `docker run` options that have an equivalent.
    .hint = { $advice ->
        [build] Remove it. Build and push the image first, and write `image: NAME@sha256:…`.
        [order] Remove it. A service that uses a database variable waits for the database, and a service that exits is restarted.
        [env] List the variables under `run.env`, and passwords under `run.secrets`.
        [network] Remove it. Services use the host's network and resolver; list their ports under `ports`.
        [deploy] Use `role` with `replicas`, or `hosts`, for placement, and `run.memoryMib` for the memory limit.
        [logs] Remove it. Read the log with `journalctl -u quorate-service-NAME`.
        [files] Use `run.files` for configuration and `run.volumes` for directories of the host.
        [directory] Change the directory in the command: [/bin/sh, -c, "cd DIRECTORY && exec PROGRAM"].
        [stop] Remove it. `run.drainSeconds` sets how long connections may finish before the service is stopped.
        [remove] Remove it.
       *[other] Remove it. If the service needs it, write a systemd unit and name that under `run.unit`.
    }

problem-compose-value = This value is not supported.
    .reason = { $what ->
        [quote] A quote in the command is not closed.
        [shell] The command has a redirection or operator, but no shell runs it.
        [inherited] The variable has no value, and none is taken from your environment.
        [size] It is not a size.
        [duration] It is not a duration.
        [restart] A service is always restarted when it exits.
        [network] Services use the host's network.
        [volume] A volume needs an absolute path on the host. Named volumes are not created, and local files are not uploaded.
        [disabled] Every service has a health check.
       *[port] An entry is a TCP port or a range of up to 100, without an address.
    }
    .hint = { $what ->
        [quote] Close the quote, or write the arguments as a list.
        [shell] Write [/bin/sh, -c, "COMMAND"].
        [inherited] Write NAME=value. Declare a password under `run.secrets` with `passwordFrom`.
        [size] Write a size such as 512m or 2g.
        [duration] Write a duration such as 40s or 1m30s.
        [restart] Remove the setting. Run one-time jobs with `quorate exec`.
        [network] Remove the setting.
        [volume] Write /srv/app:/data, or put a file's content under `run.files`.
        [disabled] Remove the check. The default checks the first port, or that the unit is active.
       *[port] Write 8080 or 9000-9002. Set the listen address in the service itself, and leave UDP ports out.
    }

misread-zone-sign = { $key }: `{ $zone }` selects { $actual }, because this notation reverses the sign. Write a name such as Asia/Shanghai
misread-zone-unknown = { $key }: unknown time zone `{ $zone }`; most programs fall back to UTC. { $nearest ->
        [none] Write a name such as Asia/Shanghai
       *[other] Did you mean { $nearest }?
    }
misread-zone-twice = { $key } and { $other } both set the time zone. Remove one of them
misread-variable = { $key }: $NAME, ${"{NAME}"}, $(…) and ~ are not expanded; the program receives them literally. Write the value, use a variable such as "{"{{ port }}"}" or "{"{{ secret.NAME }}"}", or run the command with [/bin/sh, -c, "…"]
misread-braces = { $key }: a name in single braces is not replaced. Use double braces, as in "{"{{ host.name }}"}"
misread-quotes = { $key }: the inner quotes become part of the value. Remove them unless the program expects them
misread-shell = { $key }: no shell runs this command, so >, |, && and * reach the program as arguments. Write [/bin/sh, -c, "…"]
misread-one-word = { $key }: a list item with spaces is passed as one word. Separate the program, options and values with commas
misread-comma = { $key }: an unquoted comma splits an argument in two. Quote the argument, or add a space after the comma
misread-script-split = { $key }: the shell runs only the first item after -c. Put the whole script into one quoted item
misread-background = { $key }: this command seems to start a background process and exit, so it would be restarted repeatedly. Run the program in the foreground, or use `image` or `unit`
misread-runtime-option = { $key }: -p, -v and -e are passed to the program in the container, not to Docker or podman. Use `ports`, `volumes` and `env`
misread-plain-secret = { $key } seems to contain a password in plain text, which is not protected in plans or on the hosts. Declare it under `run.secrets` and write "{"{{ secret.NAME }}"}" in `env` or `files`
misread-secret-unused = service { $service } never receives its secret { $name }. Write "{"{{"} secret.{ $name } {"}}"}" in `env` or `files`
misread-file-path = { $key }: the value looks like a path, but it becomes the file's content; no file is uploaded. To upload one, write `{"{ source: PATH }"}`
misread-file-escape = { $key }: \n is a line break only in double quotes. Write the content as a block after `|`
misread-container-name = service { $service }: the container name is ignored; it is always quorate-{ $service }. Remove the setting
misread-health-timing = service { $service }: `interval`, `timeout` and `retries` are ignored. The check runs twice a second and must finish within a second. Remove them
misread-health-on-host = service { $service }: the health command runs on the host, not in the container. Use `health.http` or `health.port`, or name a program of the host in a list under `health.command`
misread-health-variable = { $key }: variables are not replaced in a health command. Write the value, or use `health.http`
misread-route-hosts = service { $service }: `hosts` under `publish` matches the HTTP Host header, but `{ $name }` is a host or role of the cluster. To choose where the service runs, set `hosts` or `role` directly under the service
misread-route-protocol = service { $service }: port { $port } is published as plain HTTP, which is unusual for it. Set `protocol: tcp`, or confirm with `protocol: http`
misread-role-unused = hosts have the role { $role }, but the file has no `{ $role }` section, so nothing is deployed for it. Add the section under `spec`, or remove the role
misread-mail-user = notify.email: `user` is ignored without `passwordFrom`, so mail is sent without logging in. Add `passwordFrom`, or remove `user`
misread-loopback = { $key }: { $host } refers to each cluster host itself, not to your machine. Use an address that the hosts can reach, unless this server runs on each of them
misread-uid-reserved = { $key }: 65534 belongs to the shared account `nobody`, and 65535 is not a valid uid. Choose another uid, or remove the key
misread-mail-port = notify.email: `tls` does not match `port`. Port 465 uses `implicit`; ports 25 and 587 use `starttls`
misread-install-empty = `install` on line { $line } has no value, so `apply` does not install the platform. Write `install: {"{}"}`, or remove the key
misread-values-empty = the key on line { $line } has no value, so it removes that setting. Set a value, or write `null` if that is intended
misread-values-dots = the key on line { $line } contains dots, but unlike with `--set` it is not a path. Nest the keys, as in `a: {"{ b: 1 }"}`, or quote the key if that is its name
misread-values-space = a full-width or non-breaking space on line { $line } becomes part of the key or value, and does not indent it. Replace it with ordinary spaces
misread-values-tag = the word that begins with ! on line { $line } is a YAML tag and is dropped. Remove it, or quote the value if the word belongs to it
no-value = `{ $key }` on line { $line } has no value and is ignored. Set a value, or remove the key
no-address = `{ $name }` is not a valid IP address and will be resolved as a hostname. An IPv4 address has four numbers from 0 to 255, without leading zeros
key-public-missing = `keyFile: { $path }` refers to a public key that does not exist on this machine. Specify the private key, usually the same path without the extension
