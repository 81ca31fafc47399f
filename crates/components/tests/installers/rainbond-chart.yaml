# goodrain/rainbond-chart: values.yaml as the Rainbond manual gives it for v5.17.1; templates at commit 9e3634cf (5.12).
# The manual calls gatewayIngressIPs an array, but the template takes one address. Nothing is always required.
operator:
  name: text
  image: {name: text, tag: text, pullPolicy: Always | IfNotPresent | Never}
  logLevel: number
  env: [{name: text, value: text}]
Cluster:
  enableHA: flag
  enableEnvCheck: flag
  imageHub: {enable: flag, domain: text, namespace: text, username: text, password: text}
  etcd: {enable: flag, endpoints: [text], secretName: text}
  RWX: {enable: flag, type: text, config: {storageClassName: text, server: text}}
  RWO: {enable: flag, storageClassName: text}
  regionDatabase: {enable: flag, host: text, port: text | number, name: text, username: text, password: text}
  uiDatabase: {enable: flag, host: text, port: text | number, name: text, username: text, password: text}
  gatewayIngressIPs: text
  nodesForGateway: [{name: text, internalIP: text, externalIP: text}]
  nodesForChaos: [{name: text}]
  rainbondImageRepository: text
  installVersion: text
  imagePullPolicy: Always | IfNotPresent | Never
  replicas: number
useK3sContainerd: flag
rbac: any
serviceAccount: any
Component: any
nfs-client-provisioner: any
