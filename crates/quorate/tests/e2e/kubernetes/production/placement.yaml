# One workload for each way to depend on a node. The workers are node4 and node5.
apiVersion: v1
kind: Namespace
metadata: { name: placement }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: single, namespace: placement }
spec:
  selector: { matchLabels: { app: single } }
  template:
    metadata: { labels: { app: single } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: main
          image: registry.k8s.io/pause:3.9
          volumeMounts: [{ name: logs, mountPath: /logs }]
      volumes: [{ name: logs, hostPath: { path: /var/log } }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: together, namespace: placement }
spec:
  replicas: 2
  selector: { matchLabels: { app: together } }
  template:
    metadata: { labels: { app: together } }
    spec:
      terminationGracePeriodSeconds: 0
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: together } } }
      containers: [{ name: main, image: "registry.k8s.io/pause:3.9" }]
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: placement }
spec:
  storageClassName: placement
  capacity: { storage: 1Mi }
  accessModes: [ReadWriteOnce]
  local: { path: /mnt }
  nodeAffinity:
    required:
      nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [node5] }] }]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data, namespace: placement }
spec: { storageClassName: placement, volumeName: placement, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: local, namespace: placement }
spec:
  selector: { matchLabels: { app: local } }
  template:
    metadata: { labels: { app: local } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: main
          image: registry.k8s.io/pause:3.9
          env: [{ name: PASSWORD, value: stays-on-the-host }]
          volumeMounts: [{ name: data, mountPath: /data }]
      volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
---
# It has the command line of distributed MinIO. In a system namespace, its quorum is protected.
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: minio, namespace: kube-system }
spec:
  replicas: 4
  serviceName: minio-svc
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: minio } }
  template:
    metadata: { labels: { app: minio } }
    spec:
      terminationGracePeriodSeconds: 0
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: { matchLabels: { app: minio } }
      containers:
        - name: minio
          image: registry.k8s.io/pause:3.9
          command: [sh, -ce, "sleep 86400 # minio -S /etc/minio/certs/ server http://minio-{0...3}.minio-svc/export"]
