{{- $cluster := .Values.cluster }}
# Helm deletes a hook before it creates it again, so Quorate must apply the first two itself.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: onecloudclusters.onecloud.yunion.io
  annotations: { helm.sh/hook: "pre-install,pre-upgrade" }
spec:
  group: onecloud.yunion.io
  scope: Namespaced
  names: { kind: OnecloudCluster, plural: onecloudclusters }
  versions:
    - name: v1alpha1
      served: true
      storage: true
      schema:
        openAPIV3Schema: { description: {{ $cluster.version }}, type: object, x-kubernetes-preserve-unknown-fields: true }
---
# There is no operator: the chart creates the one enabled service itself.
apiVersion: onecloud.yunion.io/v1alpha1
kind: OnecloudCluster
metadata:
  name: default-cloudpods
  annotations: { helm.sh/hook: "post-install,post-upgrade" }
spec:
  version: {{ $cluster.version }}
  imageRepository: {{ $cluster.imageRepository }}
  region: {{ .Values.region }}
  mysql:
    password: {{ $cluster.mysql.password }}
  web: { replicas: 3 }
  keystone: { disable: true, bootstrapPassword: {{ quote .Values.bootstrapPassword }} }
  {{- range list "ansibleserver" "apiGateway" "climc" "cloudevent" "cloudid" "cloudmon" "cloudproxy" "devtool" "esxiagent" "etcd"
      "glance" "hostdeployer" "kubeserver" "logger" "monitor" "notify" "regionServer" "scheduledtask" "scheduler"
      "victoriaMetrics" "webconsole" "yunionconf" }}
  {{ . }}: { disable: true }
  {{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: hook
  annotations: { helm.sh/hook: "post-install,post-upgrade" }
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 1
      volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
      containers:
        - name: hook
          image: {{ $cluster.imageRepository }}/web:{{ $cluster.version }}
          command: [sh, -c, {{ print "echo started >> /data/hook.log; " .Values.hook | quote }}]
          volumeMounts: [{ name: data, mountPath: /data }]
