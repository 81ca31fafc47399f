component-selinux = SELinux labels
note-preflight-selinux = SELinux is enforcing, and the policy confines engines from packages in ways that Quorate does not configure. Use the engine image: run `quorate engines build`, then `quorate apply --engines IMAGE`
note-preflight-selinux-confined = the SSH login runs in the SELinux domain { $domain }, which may not be allowed to run Quorate or manage services. Log in as a user that is mapped to unconfined_u (see `semanage login -l`)
note-selinux-label-wrong = { $path } has the SELinux label { $label } after `restorecon`, so systemd cannot run it as a service. Check that no parent directory is a symbolic link and that its filesystem is not mounted with `context=`
