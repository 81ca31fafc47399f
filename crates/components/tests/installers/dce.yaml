# DaoCloud DCE 5 ClusterConfig: DaoCloud/DaoCloud-docs, install/commercial/cluster-config.md at commit 047b394c,
# and the DCE 5.0 page on a highly available bootstrap node. The reference has examples, not a schema:
# types follow the examples, and a key is marked required when its smallest example has it and nothing replaces it.
apiVersion!: provision.daocloud.io/v1alpha3
kind!: ClusterConfig
metadata: any
spec!:
  clusterName!: text
  bootstrapNode: text
  tinderKind: {instanceName: text, resourcesMountPath: text, registryPort: number,
    minioServerPort: number, minioConsolePort: number, chartmuseumPort: number}
  loadBalancer: {type: NodePort | metallb | cloudLB, istioGatewayVip: text, insightVip: text}
  privateKeyPath: text
  masterNodes!:
    - {nodeName!: text, ip!: text, ansibleUser: text, ansiblePass: text, ansibleSSHPort: text, ansibleExtraArgs: text}
  workerNodes:
    - {nodeName!: text, ip!: text, ansibleUser: text, ansiblePass: text, ansibleSSHPort: text, ansibleExtraArgs: text,
       nodeTaints: [text], nodeLabels: any}
  ntpServer: [text]
  fullPackagePath: text
  osRepos: {type: official-service | builtin | external, isoPath: text, osPackagePath: text,
    externalRepoEndpoint: text, externalRepoUsername: text, externalRepoPassword: text,
    externalRepoType: centos | debian | ubuntu, externalRepoURLs: [text]}
  imagesAndCharts: {type: official-service | builtin | external, additionalSSLSubjectAltName: text,
    externalImageRepo: text, externalImageRepoUsername: text, externalImageRepoPassword: text,
    externalChartRepoType: chartmuseum | harbor, externalChartRepo: text,
    externalChartRepoUsername: text, externalChartRepoPassword: text}
  addonPackage: {path: text}
  binaries: {type: official-service | builtin | external, externalRepository: text}
  externalMiddlewares: any
  kubeanConfig: text
  k8sVersion: text
  auditConfig: {logPath: text, logHostPath: text, policyFile: text, policyCustomRules: text,
    logMaxAge: number, logMaxBackups: number, logMaxSize: number}
  network: {cni: text, clusterCIDR: text, serviceCIDR: text}
  cri: {criProvider: text, criVersion: text}
  renewCerts: {mode: cyclical | onetime, oneTimeValidDays: number}
