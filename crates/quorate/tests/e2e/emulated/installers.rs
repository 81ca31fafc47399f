//! Checks deployed hosts against the installers' published requirements. kubeadm itself runs in `kubeadm`.

use crate::support::Demo;

impl Demo {
    /// The installer's requirements that a host does not meet. `address` is passed to the rules that take one.
    pub fn unmet_requirements(&self, installer: &str, host: &str, address: &str) -> Vec<String> {
        let control = self.cluster().with_role(model::Role::Control).iter().any(|it| it.name.as_str() == host);
        let args = ["sh", "-s", installer, if control { "control" } else { "worker" }, address];
        let output = self.lab.exec_with_stdin(host, &args, include_bytes!("../fixtures/installers.sh")).unwrap();
        assert_eq!((output.code, output.stderr.as_str()), (0, ""));
        output.stdout.lines().map(str::to_owned).collect()
    }

    /// Ignores size, swap and kernel requirements, because a container inherits these from this machine.
    #[track_caller]
    pub fn assert_installer_requirements(&self, installer: &str, hosts: &[&str]) {
        for host in self.lab.hosts().iter().filter(|host| hosts.contains(&host.name.as_str())) {
            let unmet = self.unmet_requirements(installer, &host.name, &host.address.to_string());
            println!("{installer} on {}: unmet {unmet:?}", host.name);
            assert!(unmet.iter().all(|rule| HARDWARE_RULES.contains(&rule.as_str())), "{}: {unmet:?}", host.name);
        }
    }
}

const HARDWARE_RULES: [&str; 5] = ["processors", "memory", "disk", "swap", "nbd"];

mod emulated {
    use lab::{Options, VmSize};

    use crate::messages::{Says, msg};
    use crate::support::{Demo, options};

    const CLOUDPODS: &str = "apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, compute] }
    - { name: node2, address: 10.88.0.12, roles: [database] }
  endpoints:
    - { name: platform, vip: 10.88.0.100, by: platform, ports: [80, 443, 6443] }
    - { name: database, host: node2 }
  database: { single: {} }
  platform: { kind: cloudpods, version: 3.11.9 }
";

    #[test]
    fn a_minimum_size_host_meets_all_ocboot_requirements() {
        let (vms, vm_size) = (vec!["node1".to_owned()], VmSize { processors: 4, mib: 6144 });
        let demo = Demo::with_options(CLOUDPODS, Options { vms, vm_size, ..options("e2e-ocboot", 2) });
        demo.apply().expect(0);
        assert_eq!(demo.unmet_requirements("ocboot", "node1", ""), [""; 0]);
        let check_output = || {
            let checked = demo.run(&["check", "--hosts"]).expect(0);
            checked.stdout + &checked.stderr
        };
        assert!(check_output().says(msg!("note-platform-cloudpods-reboot", host = "node1")), "{}", check_output());
        // The first release that accepts cgroup v2.
        demo.edit("3.11.9", "3.11.12");
        assert!(!check_output().contains("ocboot"), "{}", check_output());
        for installer in ["grctl", "kubespray"] {
            assert_eq!(
                demo.unmet_requirements(installer, "node1", &format!("{}11", demo.prefix())),
                [""; 0],
                "{installer}"
            );
        }

        demo.sh("node1", "echo 0 > /sys/devices/system/cpu/cpu3/online");
        assert_eq!(demo.unmet_requirements("ocboot", "node1", ""), ["processors"]);
        assert!(check_output().says(msg!("note-platform-cloudpods-small", processors = 3)), "{}", check_output());
    }
}
