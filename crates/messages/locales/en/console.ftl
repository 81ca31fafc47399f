## The web console: the command, sign-in and design

console-started = Serving the console for { $path }. Open this link; it signs in once:
console-keys = Press Enter for a new link, or Ctrl-C to stop.
console-stopping = Stopping at the next safe point: { $command }. Press Ctrl-C again to exit now.
note-console-cannot-listen = cannot listen on port { $port }: { $error }. Choose another port with --port
note-console-bad-path = cannot use { $path } as the cluster file: it must be a regular file, or a new file in an existing directory
note-console-file-changed = { $path } was changed elsewhere and was not overwritten. Load the current version and repeat your changes
note-console-needs-link = you are not signed in. Press Enter in the terminal that runs the console, and open the link that it prints
note-console-link-used = this link was already used or replaced. Press Enter in the terminal that runs the console for a new one
note-console-needs-password = you are not signed in. Enter the console password
note-console-wrong-password = wrong password. To show it, run `quorate secret show console/password`
note-console-too-many = too many sign-in attempts. Try again in { $seconds } s
note-console-foreign-host = this console does not serve that host name. Use the address that Quorate printed, or one from the cluster file
note-console-cross-site = requests from other sites are refused
note-console-too-large = the request exceeds the limit of { $bytes } bytes
note-console-too-slow = the request did not arrive in time. Try again
note-console-bad-request = invalid request: { $error }
note-console-not-found = not found
note-console-read-only = this console is read-only. To design a cluster, run `quorate console` on your own machine
note-console-not-observed = the cluster has not been observed yet. Try again in a few seconds
note-console-start-agent = the agent does not respond on { $hosts }. Check it and restart it on { $count ->
        [one] that host
       *[other] each of these hosts
    }
console-schema-default = Default: { $value }
console-schema-example = Example: { $value }
console-template-three-node = Three hosts
console-template-three-node-about = Each host runs etcd, the database and a gateway. Any one can fail.
console-template-five-node = Five hosts
console-template-five-node-about = Three control hosts and three database hosts on five machines.
console-template-kubernetes = Kubernetes
console-template-kubernetes-about = Three control plane nodes and two workers.
console-template-single = One host
console-template-single-about = For trying Quorate. It tolerates no failure.
console-template-install-cloudpods = Cloudpods 4
console-template-install-cloudpods-about = Installs the platform on Kubernetes, with a database, shared storage and backups.
console-template-install-rainbond-6 = Rainbond 6
console-template-install-rainbond-6-about = Installs the platform on Kubernetes, with a database, shared storage and backups.
console-template-install-rainbond-5-17 = Rainbond 5.17
console-template-install-rainbond-5-17-about = Installs the platform on Kubernetes, with a database, shared storage and backups.
console-template-install-rancher-2 = Rancher 2
console-template-install-rancher-2-about = Installs the platform on Kubernetes, with backups.
console-template-rainbond-5-17 = Rainbond 5.17
console-template-rainbond-5-17-about = The highly available installation, with external services.
console-template-rainbond-5-1 = Rainbond 5.1
console-template-rainbond-5-1-about = The layout in which roles share hosts.
console-template-rancher = Rancher 1.6
console-template-rancher-about = LVS, gateways, Rancher servers, MaxScale and Galera.
console-template-dce = DCE 5.0
console-template-dce-about = A bootstrap host with a standby.
console-template-cloudpods = Cloudpods
console-template-cloudpods-about = The three-host layout, with virtual IPs for the database and the platform.
