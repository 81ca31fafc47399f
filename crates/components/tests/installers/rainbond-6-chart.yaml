# goodrain/rainbond-chart: the values that the templates of v6.9.3 read.
operator:
  name: text
  env: [{name: text, value: text}]
Cluster:
  imageHub: {enable: flag, domain: text, namespace: text, username: text, password: text}
  regionDatabase: {enable: flag, host: text, port: number, name: text, username: text, password: text}
  uiDatabase: {enable: flag, host: text, port: number, name: text, username: text, password: text}
  gatewayIngressIPs: text
  nodesForGateway: [{name: text, internalIP: text, externalIP: text}]
  nodesForChaos: [{name: text}]
  rainbondImageRepository: text
  installVersion: text
  imagePullPolicy: Always | IfNotPresent | Never
  replicas: number
  containerdRuntimePath: text
serviceAccount: any
Component: any
