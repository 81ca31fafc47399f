//! Runs kubeadm's preflight checks on a deployed cluster. Debian does not package kubeadm, so it comes from
//! conda-forge.

use std::process::Command;

use crate::support::Demo;

const VERSION: &str = "1.34.3";

impl Demo {
    /// Follows the advice of `check --hosts`, then runs the checks without ignoring any error. Pulls no images.
    #[track_caller]
    pub fn assert_kubeadm_preflight_passes(&self, host: &str) {
        let programs = self.directory().join("kubernetes");
        let packages = ["server", "node"].map(|part| format!("kubernetes-{part}={VERSION}"));
        let mut fetch = Command::new("micromamba");
        fetch.args(["create", "--yes", "--channel", "conda-forge", "--prefix"]).arg(&programs).args(packages);
        let fetched = fetch.output().expect("micromamba is installed");
        assert!(fetched.status.success(), "{}", String::from_utf8_lossy(&fetched.stderr));
        for name in ["kubeadm", "kubelet"] {
            let install = format!("cat > /usr/local/bin/{name} && chmod +x /usr/local/bin/{name}");
            let program = std::fs::read(programs.join("bin").join(name)).unwrap();
            assert_eq!(self.lab.exec_with_stdin(host, &["sh", "-c", &install], &program).unwrap().code, 0);
        }
        self.install(host, &["containerd"]);
        self.sh(host, "systemctl start containerd");

        let checked = self.run(&["check", "--hosts"]).expect(0);
        let output = checked.stdout + &checked.stderr;
        self.sh(host, output.lines().find(|line| line.contains("ip_forward = 1")).expect(&output));
        let config = format!(
            "apiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\nnodeRegistration: {{ imagePullPolicy: Never }}\n\
             localAPIEndpoint: {{ advertiseAddress: {} }}\n---\napiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n\
             kubernetesVersion: v{VERSION}\ncontrolPlaneEndpoint: {}:6443\n",
            self.lab.hosts().iter().find(|it| it.name == host).unwrap().address,
            self.platform_vip()
        );
        self.sh(host, &format!("echo '{config}' > /root/kubeadm.yaml"));
        let (code, output) = self.try_sh(host, "kubeadm init phase preflight --config /root/kubeadm.yaml 2>&1");
        assert!(code == 0 && output.contains("[preflight] Running pre-flight checks"), "{output}");
        println!("{output}");
    }
}
