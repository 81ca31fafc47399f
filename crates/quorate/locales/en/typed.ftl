# Slips of typing in a cluster file, and failure domains that look alike. The codes are listed in crates/model/src/codes.rs.

problem-yaml-tab = This line is indented with a tab.
    .reason = YAML counts spaces, and a tab has no width that everybody agrees on.
    .hint = Write two spaces for each level; most editors can insert spaces for the tab key.

problem-yaml-hyphen = A space is missing after the hyphen.
    .reason = Without it, the hyphen is part of the word and begins no entry of a list.
    .hint = Write `- ` and then the entry, on every line of the list.

problem-yaml-backslash = A backslash in double quotes begins an escape, and there is none like this.
    .reason = "\n" stands for a new line there; what this one stands for, nobody knows.
    .hint = Use single quotes, in which a backslash is a backslash.

problem-yaml-sign = A value cannot begin with `{ $sign }`.
    .reason = YAML keeps this sign for itself.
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
        [direction] An invisible mark of the writing direction
        [invisible] An invisible character
       *[other] A letter that is not from the English keyboard
    } ({ $code }) stands here.
    .reason = It looks like another character, or like none, and is neither of them to a program.
    .hint = { $meant ->
        [none] Delete it, and type the word again.
        [space] Replace it by an ordinary space.
       *[other] Replace it by `{ $meant }`, typed with the input method switched off.
    }

problem-lost-characters = Characters of the name `{ $name }` were lost.
    .reason = A program saved or opened the file in an encoding that lacks them, and replaced each by the same character. So different names look the same.
    .hint = Write the names again, or take an older copy of the file, and save it as UTF-8.

problem-other-tool = { $tool ->
        [markup] This is a web page or another XML file
        [TOML] This is a TOML file
        [settings] This is a list of settings, such as .env
        [kubectl] This is a kubeconfig, which says how kubectl reaches a cluster
        [Rainbond] This is a manifest for Rainbond's operator
        [Cloudpods] This is a configuration of ocboot, the installer of Cloudpods
       *[other] This is a file of { $tool }
    }, not a Quorate cluster file.
    .reason = Quorate reads YAML that begins with apiVersion: quorate.dev/v1alpha1, and names the hosts and their roles.
    .hint = Begin with `quorate init --preset three-node`, and take the names and addresses of your hosts over.

problem-misplaced-key = `{ $key }` is at the left margin, and belongs under `{ $under }`.
    .reason = In YAML the indentation says what belongs to what.
    .hint = Indent it, and all lines that belong to it, by two more spaces.

problem-key-of-another = `{ $key }` does not belong here.
    .reason = It is not a setting of the whole cluster.
    .hint = { $key ->
        [backup] Write it under `database`; for a Kubernetes without one, under `platform`.
       *[etcd] Write it under `platform`, beside `kind: kubernetes`.
    }

problem-merge-conflict = Git has left two versions here, and nobody has chosen one.
    .reason = Lines that begin with <<<<<<<, ======= and >>>>>>> enclose what two people changed.
    .hint = Keep one version, and delete these lines.

problem-placeholder = Here is a placeholder, and no value.
    .reason = Quorate fills in no variables: the file must mean the same to everybody who reads it.
    .hint = Write the value itself, or have the program that knows the variables make the file. Passwords come by `passwordFrom`. Under a service's `run`, put a text that begins with braces in quotes.

problem-not-decimal = `{ $written }` is not a number here.
    .reason = Some programs read it as { $meant }, others refuse it.
    .hint = Write digits only, such as { $meant } if that is what you mean.

problem-path-windows = This is a path of Windows.
    .reason = Quorate runs on Linux, where it names no file.
    .hint = Write the path as this machine has it, such as ~/.ssh/id_ed25519; under WSL the drive C: is /mnt/c.

problem-path-url = This is a URL, not a path.
    .reason = It names no file here.
    .hint = Write the path alone, such as /home/me/.ssh/id_ed25519 instead of file:///home/me/.ssh/id_ed25519.

problem-path-home = Only `~/` stands for a home directory here, your own.
    .reason = Others' home directories are known to a shell only.
    .hint = Write the whole path, such as /home/admin/.ssh/id_ed25519.

problem-stray-end = The value ends with `{ $sign }`.
    .reason = Outside brackets and braces this character belongs to the value, which then means something else.
    .hint = Delete it: with one key on each line, nothing is needed at the end.

problem-path-variable = A variable in a path is not replaced here.
    .reason = Only a shell would do that, and the file must mean the same to everybody who reads it.
    .hint = Write the path itself; `~/` is your home directory.

failure-domains-respelled = failure domains whose names are easily confused count as one. Write them alike; if they are two, give them names that differ more
failure-domain-respelled = `{ $written }` counts as `{ $taken }` ({ $hosts })
failure-domains-respelled-more = and { $count } more
failure-domain-kinds = some hosts name failure domains of a kind that the others do not have: { $kinds }. If these mean the same, use one word for them: otherwise one place counts as several

note-file-too-large = { $path } has more than { $mib } MiB, the most that is read of such a file; check that it is the right one
note-file-is-no-page = `{ $path }` exists and is no page of a report: it was left as it is; name another file for the page
note-file-not-text = { $path } { $why ->
        [other] is not in UTF-8 but probably in { $encoding } (line { $line }); save it as UTF-8
        [mixed] is in UTF-8, but line { $line } is probably in { $encoding }; type that line again
        [wrong] says that it is in { $encoding }, and line { $line } is not; save it as UTF-8
        [unknown] says that it is in { $encoding }, which is not known; save it as UTF-8
        [damaged] is in UTF-16 and damaged; save it again, as UTF-8
        [cut] ends in the middle of a character (line { $line }): it was cut off; copy or save it again
        [zeroes] holds zero bytes (line { $line }), as files do after a loss of power; take an older copy of it
       *[binary] is no text but a program's own format, perhaps compressed; check that it is the right file
    }
note-model-unreadable = { $path } cannot be read: { $error }; name a fault tree in the Open-PSA format
note-predictions-unreadable = { $path } has no predictions that can be read: { $error }; take those that an earlier drill saved
note-key-unreadable = { $path } cannot be read: { $error }; name the file that has the key of the backups
apply-would-refuse = `apply` would refuse this: { $why }
tls-empty = `tls` of the endpoint { $endpoint } has no value, so it has no TLS. Write `tls: {"{}"}` for a certificate of the cluster's authority, or leave the key out
doubts-more = and { $count } more of these kinds
no-value = `{ $key }` in line { $line } has no value, so it says nothing. Write what is meant, or leave the key out
no-address = `{ $name }` is no IP address, and is looked up as a name. An IPv4 address has four numbers from 0 to 255, without leading zeros
key-public-missing = `keyFile: { $path }` names a public key, and this machine has no such file. Name the private key, usually the same path without its ending
