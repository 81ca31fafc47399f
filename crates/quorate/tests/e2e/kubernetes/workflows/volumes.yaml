# A pod that is not root.
apiVersion: apps/v1
kind: Deployment
metadata: { name: keeps }
spec:
  selector: { matchLabels: { app: keeps } }
  template:
    metadata: { labels: { app: keeps } }
    spec:
      terminationGracePeriodSeconds: 1
      securityContext: { runAsUser: 1234, runAsGroup: 1234 }
      volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
      containers:
        - name: keeps
          image: registry.k8s.io/pause:3.9
          volumeMounts: [{ name: data, mountPath: /data }, { name: data, mountPath: /part, subPath: part }]
