# Bundles, and the commands of the bootstrap pair.
bundle-summary = { $name }, created { $made }: images { $images }, charts { $charts }, files { $files }, packages { $packages }; { $size }
bundle-partial = This incremental bundle omits { $size }, which the site must already have from the base bundle.
bundle-signer = To trust this bundle, add this line under `bootstrap` in the cluster file:
bundle-signer-unchecked = This does not prove who created the bundle. Compare this signer with the one from the build machine, or pass --signer:
bundle-signer-matches = the signer matches --signer
bundle-verified = verified the signature and all content ({ $size })
bundle-difference = { $added } new, { $changed } changed, { $removed } removed; { $size } of new content
note-recipe-unreadable = cannot read the bundle recipe { $path }: { $error }. The recipe lists the bundle's contents; see docs/get-started/bootstrap.md for an example
note-bundle-new-key = generated a new signing key: { $path }. Back it up: a cluster only accepts bundles signed with one key
note-bundle-item = { $item }: { $why }
note-bundle-incomplete = no bundle was created: { $count } of its items could not be added. The other items are cached in { $work }. Fix the errors above, then retry
note-bundle-exists = { $path } already exists and was not overwritten. Choose another file with --output
note-bundle-busy = another process is creating { $path }. Wait for it to finish
note-bundle-unreadable = cannot read { $path }: { $error }
note-bundle-unwritable = cannot write the bundle: { $error }. Downloads are cached next to it. Fix the cause, then retry
note-bundle-refused = { $path } was rejected: { $why }
note-bundle-none = it is not a bundle from `quorate bundle create`. If it is compressed, decompress it first; if it is split, specify the first part
note-bundle-cut-off = { $file } is truncated, corrupt or missing. Copy the bundle again, including all parts
note-bundle-stray = it contains the unexpected entry `{ $name }`: the archive is not a bundle, or was modified
note-bundle-tampered = its index does not match the signature: the bundle was modified or is corrupt. Obtain a new copy from its creator
note-bundle-other-signer = it is signed with an untrusted key. Only if you trust the key's owner, set `bootstrap.signer` to this value and apply the file: { $signer }
note-bundle-damaged = the content of { $names } does not match the index: the bundle was modified or is corrupt. Copy it again
note-bundle-too-large = a bundle is limited to { $most } images and files, and to 4 MiB per manifest. Pack small files into one archive
note-bundle-name-refused = invalid name `{ $name }`. Paths must be UTF-8 without `..`, empty segments or backslashes; image and chart names must be lower case
note-bundle-twice = { $name } conflicts with another recipe item, which has the same name or is a file where a parent directory is needed. Rename one of them with `as`
note-bundle-image-name = invalid image reference. Use the `docker pull` format, in lower case and without https://, such as registry.example.com/team/web:1.4
note-bundle-manifest = unsupported manifest format: expected OCI or Docker schema 2 ({ $error })
note-bundle-foreign = a manifest refers to the external URL { $url }, which an air-gapped site cannot use
note-bundle-no-platform = it is built for { $has }, not for { $platforms }. Check `platforms` in the recipe
note-bundle-bad-platform = `{ $platform }` in `platforms` is not a known platform. Write one per entry, such as `[x86_64, aarch64]` or `[linux/amd64, linux/arm64]`
note-bundle-lacks-architecture = the bundle has { $content ->
        [kubernetes] Kubernetes binaries
        [packages] Debian packages
       *[images] container images
    } for { $has }, but none for the { $needs } architecture of { $hosts }. Create and push a bundle for both: `quorate bundle create --arch { $has } --arch { $needs }`
note-bundle-no-layout = it is not an uncompressed OCI image layout. Create one with `docker save` (version 25 or later), or convert an older archive with `skopeo copy docker-archive:OLD oci-archive:NEW`
note-bundle-which-image = `as` must match one of the images in the archive: { $names }
note-bundle-download = download failed: { $error }
note-bundle-download-tls = the TLS handshake failed: { $error }. { $cause ->
        [name] The certificate must list the server's name or address as a subject alternative name
        [validity] Renew the server's certificate, or correct this machine's clock
        [format] Reissue the server's certificate as X.509 version 3, with a subject alternative name
        [protocol] The server must offer TLS 1.2 or later. List a registry without TLS under `plainHttp`
       *[untrusted] Set `authorities` to a PEM file with the server's certificate or its CA
    }
note-bundle-url = the URL is invalid: { $error }. Percent-encode special characters in a user name or password, such as %2F for /
note-bundle-retrying = { $server } returned HTTP { $status }; retrying in { $seconds } s
note-bundle-rate-limited = the request quota of { $server } is exhausted (HTTP 429). Run this command again { $minutes ->
        [unknown] later
       *[other] in { $minutes } min
    } to fetch the rest. For a registry, you can also run `docker login` or set `registryMirrors` in the recipe
note-bundle-mirror = the `registryMirrors` entry for `{ $registry }` is invalid. Write it like `registry.example.com: https://mirror.example.com`, without a password; log in to the mirror with `docker login`
note-bundle-mirror-failed = using { $registry }, because the mirror { $mirror } failed: { $why }
note-bundle-helm-config = cannot read { $path }, so Helm's saved logins are not used. Check the file with `helm repo list`
note-bundle-chart-denied = { $server } denied access (HTTP { $status }). { $account ->
        [yes] Check the login in the URL, or update it with `helm repo add --force-update`. It is sent only to the repository's own scheme, host and port
       *[no] Save a login with `helm repo add NAME URL --username USER`
    }
note-bundle-download-status = the server returned status { $status }{ $status ->
        [404] {" "}(not found)
       *[other] {""}
    }
note-bundle-download-long = the response exceeds the limit of { $most } bytes
note-bundle-denied = { $registry } denied { $account ->
        [yes] access with the saved credentials
       *[no] anonymous access
    }, or the image does not exist. Check the name, and log in with `docker login` or `podman login`; credential helpers are not supported
note-bundle-digest = digest mismatch: expected { $expected }, found { $found }
note-bundle-sha256 = set its `sha256` to the output of `sha256sum`: a download without TLS cannot be verified otherwise
note-bundle-no-file = { $path } is a device, a symlink loop, or a directory with a `sha256`
note-bundle-own-key = { $path } is the bundle signing key, and including it would expose it to every host. Choose a directory that does not contain it
note-bundle-no-chart = it is not a packaged chart or a chart repository ({ $error }). Package charts with `helm package`
note-bundle-chart-bursts = the unpacked chart exceeds Helm's limit of { $mib } MiB
note-bundle-chart-unlisted = { $versions ->
        [none] chart not found in the repository
       *[other] version not found in the repository; available: { $versions }
    }
note-bundle-chart-keys = a chart's `from` must be the path or URL of a .tgz file, or a repository (https://, oci://) together with `name` and `version`
note-bundle-needs-linux = a recipe with `{ $key }` needs programs that run only on Linux. Create this bundle on Debian; you can push it from this machine
note-bundle-apt = apt failed: { $said }
bundle-signer-trusted = The cluster file trusts this bundle's key:
note-bundle-signer-written = Set `bootstrap.signer` in { $path }. Take this version of the file to the site.
note-bundle-signer-unwritten = cannot edit { $path }: it has changed meanwhile, or has an unusual layout. Set `bootstrap.signer` to this value, then retry: { $signer }
note-bundle-cluster-signer = `bootstrap.signer` in { $path } does not belong to the key { $key }, so the cluster would reject the bundle. Pass the cluster's key with --key. For a new cluster, set `signer: pending`
note-bootstrap-signer-pending = `bootstrap.signer` is still `pending`. Run `quorate bundle create` with this cluster file to set it, or copy the signer from `quorate bundle inspect`
note-bundle-without-engines = the bundle has no engine image, so the hosts need their own package repository for the first `apply`. If they have none, run `quorate engines build --for { $path }` and add `engines: quorate-engines.img` to that file
note-bundle-platform-unused = the recipe's `platform` is ignored, because it needs a `cluster` file with `platform.install`. For architectures, use `platforms`
note-bundle-platform-plain = Helm and the chart cannot be verified over http://. Use an HTTPS URL or a local path under `platform` in the recipe
note-bundle-platform-chart-unreadable = cannot read the chart's archive { $path }: { $error }. Set `platform.chart` in the recipe to a .tgz file; the path is relative to the recipe. To use a chart's directory, set `platform.install.chart` in the cluster file instead
note-bundle-helm-unusable = cannot run Helm on this machine: { $error }. It is unpacked next to a new bundle, or in Quorate's state directory; that filesystem must be writable and allow programs to run
note-bundle-helm-failed = Helm cannot render the chart: { $said }. Check `values` and `valuesFiles` under `platform.install` in the cluster file
note-bundle-lacks-platform = the bundle lacks what { $platform } needs: { $names }. Create a new bundle from this cluster file with `quorate bundle create`
note-bundle-platform-unmirrored = { $platform } uses images from { $registries }, which nodes would not pull from the bootstrap pair. Add { $registries } to `bootstrap.mirrors` in the cluster file
note-bundle-platform-unrendered = cannot check whether the current values need images that the bundle lacks: Helm for { $machine }, the chart or a values file is not available here. A control host checks this before it installs the platform. To include Helm for this machine, list it under `platform.helmFor` in a recipe
note-bootstrap-drops-platform = the pair will no longer serve the chart and the images of { $title } { $versions }. While that version runs, its pods cannot start on a node that lacks their images, and a restore to it also needs them. To keep the previous version, create the bundle with `--from` and the bundle that the pair serves now
note-bootstrap-pushing = pushing { $bundle } as generation { $number }
note-bootstrap-again = { $bundle } is already generation { $number }; sending only missing content
bootstrap-question = Removed items will no longer be available. Continue? [y/N]
bootstrap-lacks = sending { $size } to { $host }
note-bootstrap-checking = verifying all content on { $host }
bootstrap-primary = primary
bootstrap-standby = standby
bootstrap-is-active = active
bootstrap-is-ready = ready
bootstrap-is-unready = not ready
bootstrap-is-away = unreachable
bootstrap-uploaded = uploaded manifests: { $count } ({ $size })
bootstrap-no-uploads = There are no uploaded images.
note-bootstrap-hides = These uploaded tags will point to the bundle's images instead: { $names }. The uploads remain available by digest.
note-bootstrap-without-uploads = { $host } will serve without the uploads that it lacks, so its tags may be outdated. Upload those images again when the pair is healthy. If a host that has them returns, they are copied automatically.
uploads-column-image = IMAGE
uploads-column-tags = TAGS
uploads-column-size = SIZE
uploads-column-time = UPLOADED
uploads-how-to-delete = To delete an image and its tags, run `skopeo delete docker://{ $service }/IMAGE`.
bootstrap-has = generation { $number }: { $bundle }, pushed { $pushed }
bootstrap-served = https://{ $name } serves { $served } of { $tried } hosts
note-bootstrap-none = this cluster has no bootstrap pair. Add `bootstrap` to the cluster file (see examples/offline.yaml), then run `quorate apply`
note-bootstrap-not-applied = `bootstrap.signer` has not been applied yet, so the hosts would reject the bundle's packages. Run `quorate apply` first
note-bootstrap-no-member = { $host } is not a bootstrap host. Bootstrap hosts: { $hosts }
note-bootstrap-no-standby = there is no standby bootstrap host. Assign the bootstrap role to a second host, then run `quorate apply`
note-bootstrap-dns-secret = the value from `bootstrap.dns.server.secretFrom` is not valid Base64. Use the quoted text after `secret` in the output of `tsig-keygen`
note-bootstrap-unseen = unreachable: { $why }
note-bootstrap-away = cannot push: { $host } is unreachable ({ $why }). Bring it online{ $other ->
        [none] {""}
       *[other] , or skip it with --only { $other }
    }
note-bootstrap-older = cannot push: { $bundle } is older than the current bundle { $served }. Add --allow-older to push it anyway, or return to the previous generation with `quorate bootstrap rollback`
note-bootstrap-not-newest = cannot push: no reachable host has the latest generation { $newest }, and this bundle is no newer than their content. Push the latest bundle, or add --allow-older
note-bootstrap-no-way-back = there is no previous generation to roll back to. Push the bundle you need with --allow-older
note-bootstrap-upgrade-nowhere = cannot push: no host reaches the primary { $primary } through { $name }, so the result could not be verified. Check `quorate bootstrap status`, or push anyway with --only { $primary }
note-bootstrap-upgrade-on-standby = cannot push: the bootstrap endpoint points to the standby { $standby }. Run `quorate bootstrap failback` first; if the primary cannot serve, add --only { $standby }
note-bootstrap-left-out = neither the bootstrap pair nor this bundle contains { $names }. Push the base bundle first, or push a full bundle
note-bootstrap-declined = the update was not confirmed. It would make { $names } unavailable to the hosts
note-bootstrap-push-stopped = the push was interrupted, and the previous content is still being served. Transferred data is kept: rerun this command to resume
note-bootstrap-half-flipped = the new generation is being served, but is not confirmed on both hosts. The other host syncs automatically; check `quorate bootstrap status`
note-bootstrap-not-switched = cannot switch the bootstrap endpoint to { $host }: { $why }
note-bootstrap-switch-by-hand = { $host } is ready, but you must switch the endpoint manually. Point { $name } to { $address } in your DNS or load balancer, with a TTL of at most 30 s; then run `quorate bootstrap status`
note-bootstrap-switch-unseen = cannot confirm that the bootstrap endpoint points to { $host } on every host. Check its target with `quorate bootstrap status`, and the cause with `quorate status`
note-bundle-no-place = invalid output path { $path }. Set --output to a file in an existing directory, such as site.tar
note-bundle-former-signer = the --from bundle is signed with a different key, so its site would reject the new bundle. Pass that key with --key, or create a full bundle
note-bundle-two-signers = the bundles are signed with different keys; a cluster trusts only one key
note-bundle-no-signer = --signer expects the 128-character value printed by `quorate bundle create`
note-bundle-of-nothing = the recipe has no items, so the bundle is empty
note-bundle-empty-directory = { $path } is empty. Is its disk mounted?
note-bootstrap-brought-back = Moved the bootstrap endpoint from the standby to the primary.
note-bootstrap-drained = it is drained or in maintenance. Run `quorate node undrain { $host }` first
