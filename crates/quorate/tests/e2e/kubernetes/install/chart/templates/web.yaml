{{- $cluster := .Values.cluster }}
{{- $tls := genSelfSignedCert "web" nil nil 7 }}
apiVersion: v1
kind: Secret
metadata: { name: web }
stringData:
  server.py: {{ .Files.Get "server.py" | quote }}
  tls.pem: {{ print $tls.Cert $tls.Key | quote }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec:
  storageClassName: {{ quote $cluster.storageClass }}
  accessModes: [ReadWriteMany]
  resources: { requests: { storage: 1Gi } }
---
apiVersion: v1
kind: Service
metadata: { name: default-cloudpods-keystone }
spec: { selector: { app: web }, ports: [{ name: public, port: 30500, targetPort: 443 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: default-cloudpods-web }
spec:
  replicas: 3
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      terminationGracePeriodSeconds: 1
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: { matchLabels: { app: web } }
          matchLabelKeys: [pod-template-hash]
      # A release ends only when the pods of a lost node are replaced.
      tolerations:
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
      volumes:
        - { name: web, secret: { secretName: web } }
        - { name: data, persistentVolumeClaim: { claimName: data } }
      containers:
        - name: web
          image: {{ $cluster.imageRepository }}/web:{{ $cluster.version }}
          args: [server.py, 0.0.0.0, "443"]
          workingDir: /web
          volumeMounts: [{ name: web, mountPath: /web }, { name: data, mountPath: /data }]
          # It stays ready when logins fail.
          readinessProbe: { tcpSocket: { port: 443 }, periodSeconds: 2 }
          env:
            - { name: VERSION, value: {{ $cluster.version }} }
            - { name: BOOTSTRAP_PASSWORD, value: {{ quote .Values.bootstrapPassword }} }
            - { name: MYSQL, value: {{ toJson $cluster.mysql | quote }} }
