# A Deployment that appends the name of its node to a ReadWriteOnce volume, and a StatefulSet.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: writer }
spec:
  strategy: { type: Recreate }
  selector: { matchLabels: { app: writer } }
  template:
    metadata: { labels: { app: writer } }
    spec:
      terminationGracePeriodSeconds: 1
      volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
      containers:
        - name: writer
          image: registry.k8s.io/pause:3.9
          env: [{ name: NODE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }]
          command: [sh, -c, "while :; do echo $NODE >> /data/log; sleep 0.2; done"]
          volumeMounts: [{ name: data, mountPath: /data }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: stateful }
spec:
  serviceName: stateful
  selector: { matchLabels: { app: stateful } }
  template:
    metadata: { labels: { app: stateful } }
    spec:
      terminationGracePeriodSeconds: 1
      # It follows the writer, so that one failure affects both.
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: writer } } }
      containers:
        - { name: stateful, image: "registry.k8s.io/pause:3.9", volumeMounts: [{ name: own, mountPath: /part, subPath: part }] }
  volumeClaimTemplates:
    - metadata: { name: own }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
