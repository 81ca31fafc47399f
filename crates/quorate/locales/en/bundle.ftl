# Bundles, and the commands of the bootstrap pair.
bundle-summary = { $name }, made { $made }: images { $images }, charts { $charts }, files { $files }, packages { $packages }; { $size }
bundle-partial = It leaves out { $size }, which the site must have from the bundle that it was made from.
bundle-signer = A cluster takes it with this line under `bootstrap`:
bundle-verified = the signature is right, and so are all { $size }
bundle-difference = { $added } new, { $changed } changed, { $removed } removed; { $size } of new content
note-recipe-unreadable = { $path } cannot be read: { $error }. It is the list of what goes into the bundle; docs/bootstrap.md has an example
note-bundle-new-key = a new key signs this bundle: { $path }. Keep a copy, for clusters take bundles of one key alone
note-bundle-item = { $item }: { $why }
note-bundle-incomplete = no bundle was made, for { $count } of its items could not be fetched. The rest is kept in { $work }: fix the recipe, and run the same command again
note-bundle-exists = { $path } is there already, and is left alone. Name another file with --output
note-bundle-busy = another run is making { $path }. Wait for it
note-bundle-unreadable = { $path } cannot be read: { $error }
note-bundle-unwritable = the bundle cannot be written: { $error }. What was fetched is kept beside it; run the same command again when that is fixed
note-bundle-refused = { $path } is refused: { $why }
note-bundle-none = it is no bundle of `quorate bundle create`. If it was compressed on its way, unpack it first; of several parts, name the first
note-bundle-cut-off = it is cut off or damaged in { $file }, or that part is missing. Copy it again, with all its parts
note-bundle-stray = it holds `{ $name }`, which no bundle has. It is another archive, or somebody has changed it
note-bundle-tampered = its index is not the one that was signed. It was changed or damaged since; get it again from who made it
note-bundle-other-signer = it is signed by another key than the trusted one. Only if you trust whoever has that key, write it as `bootstrap.signer` and apply the file: { $signer }
note-bundle-damaged = the bundle does not have what its index says of { $names }. It was changed or damaged; copy it again
note-bundle-too-large = a bundle has at most { $most } images and files, and manifests of at most 4 MiB. Pack many small files into one archive
note-bundle-name-refused = `{ $name }` cannot be a name at the bootstrap pair. Paths are UTF-8 and have no `..`, no empty part and no backslash; names of images and charts are in lower case
note-bundle-twice = something else in the recipe is called { $name } too, or a folder above it is a file. Give one of them another name with `as`
note-bundle-image-name = this is no image's name. Write it as for `docker pull`, in lower case and without https://, such as registry.example.com/team/web:1.4
note-bundle-manifest = its manifest is none of the OCI's or of Docker's version 2 ({ $error })
note-bundle-foreign = a manifest sends clients to { $url }, which a site without internet neither reaches nor should
note-bundle-no-platform = it is made for { $has }, not for { $platforms }. See `platforms` in the recipe
note-bundle-no-layout = it is no OCI image layout, or a compressed one. `docker save` writes one from version 25 on; `skopeo copy docker-archive:OLD oci-archive:NEW` converts older archives
note-bundle-which-image = `as` names none of its images, which are { $names }
note-bundle-download = it could not be fetched: { $error }
note-bundle-download-tls = no secure connection: { $error }. Name the file with the server's authority as `authorities`, or a registry without TLS under `plainHttp`
note-bundle-download-status = the server answers { $status }{ $status ->
        [404] : it has no such thing
       *[other] {""}
    }
note-bundle-download-long = the server sends more than the { $most } bytes that it may have
note-bundle-denied = { $registry } does not let { $account ->
        [yes] the saved account
       *[no] anybody without an account
    } have it, or has no such image. Check the name, and log in with `docker login` or `podman login`; credential helpers are not asked
note-bundle-digest = it should be { $expected }, and is { $found }
note-bundle-sha256 = write its `sha256` as `sha256sum` prints it. Without TLS nothing else tells that it is the right file
note-bundle-no-file = { $path } is a device, a link that leads in a circle, or a directory with a `sha256`
note-bundle-own-key = { $path } is the key that signs bundles, and every host could fetch it. Name a directory without it
note-bundle-no-chart = it is no packed chart, or no repository of charts ({ $error }). `helm package` packs one
note-bundle-chart-bursts = unpacked it has more than { $mib } MiB, which no chart has and Helm refuses
note-bundle-chart-unlisted = { $versions ->
        [none] the repository has no chart of this name
       *[other] the repository does not have this version, but { $versions }
    }
note-bundle-chart-keys = a chart is `from` a .tgz file or its address; or `from` a repository (https://, oci://), with `name` and `version`
note-bundle-apt = apt says: { $said }
bootstrap-pushing = generation { $number } will be { $bundle }
bootstrap-again = generation { $number } is { $bundle } already; only what is missing is sent
bootstrap-question = What is removed can no longer be fetched. Go on? [y/N]
bootstrap-lacks = { $host } gets { $size }
bootstrap-checking = checking all that { $host } has
bootstrap-primary = primary
bootstrap-standby = standby
bootstrap-is-active = has the name
bootstrap-is-ready = ready
bootstrap-is-unready = not ready
bootstrap-is-away = not reached
bootstrap-uploaded = uploaded manifests: { $count } ({ $size })
bootstrap-no-uploads = Nothing was uploaded.
bootstrap-hides = These uploaded tags will point to the bundle's images instead: { $names }. The uploads stay under their digests.
uploads-column-image = IMAGE
uploads-column-tags = TAGS
uploads-column-size = SIZE
uploads-column-time = UPLOADED
uploads-how-to-delete = `skopeo delete docker://{ $service }/IMAGE` deletes one, with its tags.
bootstrap-has = generation { $number }: { $bundle }, pushed { $pushed }
bootstrap-served = https://{ $name } serves { $served } of { $tried } hosts
note-bootstrap-none = this cluster has no bootstrap pair. Write `bootstrap` into its file, as examples/offline.yaml does, and apply it
note-bootstrap-not-applied = the file's `bootstrap.signer` is not applied yet, so the hosts would refuse the bundle's packages. Run `quorate apply` first
note-bootstrap-no-member = { $host } is no bootstrap host; those are { $hosts }
note-bootstrap-no-standby = there is one bootstrap host, and no standby. Give the role bootstrap to a second host, and apply the file
note-bootstrap-dns-secret = what `bootstrap.dns.server.secretFrom` gives is not Base64. It is the text between the quotes behind `secret` in the key of `tsig-keygen`
note-bootstrap-unseen = cannot be reached: { $why }
note-bootstrap-away = nothing was pushed, for { $host } cannot be reached ({ $why }). Bring it back{ $other ->
        [none] {""}
       *[other] , or go on without it: add --only { $other }
    }
note-bootstrap-older = nothing was pushed: { $bundle } was made before { $served }, which is served. `quorate bootstrap rollback` goes back one generation; for this very bundle, add --allow-older
note-bootstrap-not-newest = nothing was pushed: the site has had generation { $newest }, which no host at hand has, and this bundle is no newer than what they have. Push the newest one, or add --allow-older
note-bootstrap-no-way-back = the pair has no generation to go back to. Push the bundle that you want, with --allow-older
note-bootstrap-upgrade-nowhere = nothing was pushed, for { $name } leads no host to the primary { $primary }, so nobody could try what it serves afterwards. `quorate bootstrap status` says why; --only { $primary } pushes all the same
note-bootstrap-upgrade-on-standby = nothing was pushed, for the name leads to the standby { $standby }. Run `quorate bootstrap failback` first; if the primary cannot serve, add --only { $standby }
note-bootstrap-left-out = the pair lacks { $names }, and nothing at hand has it. Push the bundle that brought it first, or a whole one
note-bootstrap-declined = nothing was changed, for hosts could no longer fetch { $names }. If that is meant, add --yes
note-bootstrap-push-stopped = the push has stopped, and the pair serves what it did before. What has arrived is kept: run the same command again
note-bootstrap-half-flipped = the new generation is served, but not seen on both hosts. One that lacks it follows by itself; see `quorate bootstrap status`
note-bootstrap-not-switched = the name was not led to { $host }: { $why }
note-bootstrap-switch-by-hand = { $host } is ready, and the name is yours to change. Point { $name } to { $address } in your DNS or load balancer, with a TTL of at most 30 s; then run `quorate bootstrap status`
note-bootstrap-switch-unseen = the name was not seen to lead every host to { $host }. `quorate bootstrap status` says where it leads, and `quorate status` what keeps it
note-bundle-no-place = { $path } is no file in a directory that exists. Name one with --output, such as site.tar
note-bundle-former-signer = the bundle of --from is signed by another key, so its site would refuse this one. Name that key with --key, or make a whole bundle
note-bundle-two-signers = the two are signed by different keys; a cluster takes those of one alone
note-bundle-no-signer = --signer takes the 128 characters that `quorate bundle create` has printed
note-bundle-of-nothing = the recipe names nothing, so the bundle is empty
note-bundle-empty-directory = { $path } is empty. Is its disk mounted?
bootstrap-brought-back = The bootstrap name has been led back to the primary.
note-bootstrap-drained = it is drained or in maintenance. Run `quorate node undrain { $host }` first
