# A network plugin for one node, which comes as flannel does: a DaemonSet writes what the standard plugins are to do.
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: plugin, namespace: kube-system }
spec:
  selector: { matchLabels: { app: plugin } }
  template:
    metadata: { labels: { app: plugin } }
    spec:
      hostNetwork: true
      tolerations: [{ operator: Exists }]
      volumes: [{ name: settings, hostPath: { path: /etc/cni/net.d } }]
      containers:
        - name: plugin
          image: registry.k8s.io/pause:3.9
          volumeMounts: [{ name: settings, mountPath: /settings }]
          command: [sh, -c, 'echo "$LIST" > /settings/own.conflist; sleep 100000']
          env:
            - name: LIST
              value: >-
                { "cniVersion": "0.4.0", "name": "own", "plugins": [{ "type": "bridge", "isDefaultGateway": true,
                "hairpinMode": true, "ipam": { "type": "host-local", "subnet": "10.244.0.0/24" } }] }
