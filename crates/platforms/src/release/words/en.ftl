component-release = platform

note-platform-install-lacks = `platform.install` cannot be used with this file: { $why }
note-platform-not-installed-by-apply = the cluster file has no `platform.install`, so Quorate does not manage the platform. Add `install: {"{}"}` to `platform`, and run `quorate apply`
note-platform-ready = { $title } { $version } accepts logins at { $url }. The administrator is { $user }; show its generated password with: quorate platform password
note-platform-inputs-kept = { $path } does not exist on this machine, so the platform's release is left as it is
note-platform-values-invalid = { $path } is not a valid values file (line { $line }). { $kind ->
        [duplicate-key] { problem-duplicate-key } { problem-duplicate-key.hint }
        [yaml-syntax] { problem-yaml-syntax } { problem-yaml-syntax.hint }
        [yaml-alias] { problem-yaml-alias } { problem-yaml-alias.hint }
        [yaml-limit] { problem-yaml-limit } { problem-yaml-limit.hint }
        [wrong-type] { problem-wrong-type }
       *[other] It must be a YAML map.
    }
note-platform-values-misread = { $path }: { $kind ->
        [values-dots] { misread-values-dots }
        [values-space] { misread-values-space }
       *[values-tag] { misread-values-tag }
    }
note-platform-values-directory = { $path } is a directory. List each values file in `install.valuesFiles`
note-platform-chart-link = cannot follow the symbolic link { $path }: its target is missing or unreadable, or it forms a loop. Fix or delete the link, or add it to the chart's .helmignore
note-platform-chart-name = the chart { $path } is named { $name }, but this platform's chart is named { $expected }. Unless it is a fork of that chart, correct `install.chart`
note-platform-chart-large = the chart { $path } exceeds { $mib } MiB. Serve it over HTTPS, and put its URL in `install.chart`
note-platform-downgrade = cannot change the platform from { $from } to the older { $to }: { $from } may have migrated its data. Set `platform.version` back to { $from }, or return to the backup from before the upgrade: quorate platform restore
note-platform-upgrade-skips = the vendor does not support an upgrade from { $from } directly to { $to }. Set `platform.version` to the next minor version after { $from }, apply it, and repeat
note-platform-upgrade-unchecked = the platform runs version { $installed }, but this run could not check and back up its upgrade to { $version }. Run `quorate apply` again
note-platform-no-control-host = cannot read the state of the platform, because no control host is reachable. Check them with `quorate status`
note-platform-next-pass = it follows in a later pass of this run, when all other changes are complete
note-platform-data-moves = this file changes the platform's value `{ $key }` from { $from } to { $to }, so the platform could lose its data or its clients. Set `{ $key }` in `install.values`: to the old value to keep it, or to the new one if the data is there
note-platform-administrator-fixed = { $name } is only the administrator's first password. Change the password in the platform itself
note-platform-unknown = this binary has no definition of the platform { $platform }. Use the release of Quorate that deployed the cluster, or a later one

note-chart-download = cannot download { $url }: { $error }. At an air-gapped site, push a bundle that was created from this cluster file; otherwise, check `platform.proxy` or set `install.chart`
note-chart-download-large = cannot download { $url }: it exceeds { $mib } MiB. Correct `install.chart`, or set it to a local chart
note-chart-not-listed = { $url } does not list version { $version } of the chart { $name }. Correct `platform.version` or `install.chart`
note-chart-mismatch = the chart { $url } has the SHA-256 { $actual } instead of { $expected }. Get the original archive, or, if you trust this one, set `install.sha256`
note-chart-pin-mismatch = the chart { $url } has the SHA-256 { $actual }, but `platform.install.sha256` in the cluster file is { $expected }. Get the original archive, or, if you trust this one, correct that key
note-chart-unverified = cannot verify the chart { $url }, because no checksum is published for it. If you trust it, set `install.sha256` to { $sha256 }
note-chart-invalid = { $url } is not a Helm chart: { $error }. Get the chart again, or correct its location: `install.chart` in the cluster file, or `platform.chart` in a bundle's recipe
note-chart-files-large = the files in { $url } exceed { $mib } MiB. Use an archive that has only the chart
note-chart-version = the chart { $url } has version { $actual }, but `platform.version` is { $expected }. The chart selects the platform's images, so use the chart of { $expected }, or change `platform.version`
note-chart-replaced = the chart of the installed version has different files than at its last release. If you trust it, set `install.sha256` to { $sha256 }
note-chart-output = line { $line } of the rendered chart is not part of a valid Kubernetes object. Check the chart and its values with `helm template`
note-chart-patch-no-kind = the chart renders no object of the kind { $kind }. Its kinds are: { $kinds }. Correct `kind` under `install.patches` in the cluster file
note-chart-patch-no-name = the chart renders no { $kind } named { $name }. Its objects of that kind are: { $names }. Correct `name` under `install.patches` in the cluster file

note-release-refused = the platform was not changed: { $why }
note-release-failed = the platform's release failed: { $why }. Nothing was rolled back or uninstalled. Fix the cause and run `quorate apply` again; to undo an upgrade, run `quorate platform restore`
note-release-interrupted = the platform's release was interrupted on this host. Run `quorate apply` to resume it. Its log: journalctl -u { $unit }
note-platform-helm = `helm { $command }` failed: { $said }
note-platform-kubectl = `kubectl { $command }` failed: { $said }
note-platform-data-differs = the release would change `{ $key }`, so the platform could lose its data or its clients. Set it in `install.values`: to the value that `helm -n { $namespace } get values --all { $release }` shows to keep it, or to the new one if the data is there
note-platform-adoption = the existing release has a different `{ $key }` than Quorate would set, so the platform could lose its data or its clients. Copy the value that `helm -n { $namespace } get values --all { $release }` shows to `install.values`, or move the data first
note-platform-helm-busy = Helm's release is { $status }, and Quorate did not start that operation. Wait for it to end; an installation or upgrade counts as abandoned after { $minutes } minutes
note-platform-helm-record = cannot read Helm's Secret { $name }. Inspect it with `helm history`
note-platform-record = cannot read the Secret kube-system/{ $name }. Delete it, and `quorate apply` adopts the release again
note-platform-timeout = it was not ready after { $seconds } s (`install.timeoutSeconds`): { $why }
note-platform-workload = { $workload } has { $ready } of { $wanted } updated pods ready
note-platform-workload-pod = { $why } ({ $pod }: { $reason })
note-platform-no-response = no response from { $url }: { $error }
note-platform-response = { $url } responded with status { $status }

note-platform-stage-lock = another release is running on { $host }
note-platform-stage-chart = the chart is being downloaded
note-platform-stage-image = images are being pulled ({ $image })
note-platform-stage-helm = Helm is running

note-platform-cloudpods-old = Cloudpods { $version } cannot be installed with its chart. Set `platform.version` to 3.11 or later, or remove `platform.install`
note-platform-cloudpods-pending = Cloudpods' operator has not yet set up { $object }. Its log: kubectl -n onecloud logs deployment/default-cloudpods-operator

note-platform-rancher2-old = `apply` installs Rancher { $oldest } or later. Raise `platform.version`, or remove `install` and use `quorate handover`
note-platform-rancher2-images = this release of Quorate does not know the images that Rancher { $version } starts, so a bundle would lack them. Copy the entries for { $names } from that version's rancher-images.txt to the list `install.values.quorateImages`
note-platform-rancher2-awaited = Rancher has not set up { $what } yet. If this persists, run: kubectl -n cattle-system logs -l app=rancher
note-platform-rancher2-response = the response from { $url } is not that of Rancher's API. Check that this address leads to Rancher

note-platform-login-unchecked = this host has no recent result of a login to the platform. Check `journalctl -u quorate-kube-keeper`, and run `quorate apply`
note-platform-login-not-installed = the platform is not installed yet. Run `quorate apply`
note-platform-login-pending = the login to the platform has not finished yet
note-platform-login-starting = the pod { $pod }, which serves logins, is starting
note-platform-login-unready = the pod { $pod }, which serves logins, does not become ready. Check it with: kubectl -n { $namespace } describe pod { $pod }
note-platform-login-unsteady = the latest login to the platform failed: { $why }
note-platform-login-failed = cannot log in to the platform: { $why }. Its pods may still be starting; check them with `kubectl -n { $namespace } get pods`
note-platform-login-down = logins to the platform have failed for { $minutes } minutes: { $why }. Check `kubectl -n { $namespace } get pods`
note-platform-logins-holder = logins fail on { $hosts }, which has the platform's address
note-platform-logins-unsteady = some logins fail or are slow, or a pod that serves them is not ready
note-platform-single-parts = { $title } runs these parts only once: { $parts }. If their host fails, they are down until Kubernetes restarts them elsewhere, or until the host returns. `quorate status` shows their hosts

note-rainbond-install-version = Quorate installs this series of Rainbond from { $oldest } on, but the file specifies { $version }. Raise `platform.version`, or remove `install` and use `quorate handover`
note-rainbond-install-storage = Rainbond 5.17 needs a ReadWriteMany storage class. Set `platform.storageClass`, or name an existing class in `install.values` as `Cluster.RWX.config.storageClassName`
note-rainbond-upgrade-major = Rainbond cannot be upgraded in place from { $from } to { $to }. Set `platform.version` back to { $from }. Install { $to } on a new cluster, and move the applications by exporting and importing them
note-rainbond-component-pending = Rainbond's operator has not yet rolled out { $component }. For its status, run: kubectl -n rbd-system describe rbdcomponents
note-rainbond-console-refused = Rainbond's console refused { $url }: { $message }. For its log, run: kubectl -n rbd-system logs deployment/rbd-app-ui
note-rainbond-accounts-missing = Rainbond's console did not confirm that its accounts exist. For its log, run: kubectl -n rbd-system logs deployment/rbd-app-ui
