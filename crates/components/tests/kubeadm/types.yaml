# The published types of Kubernetes' configuration: the names and types of their fields, inline structs flattened.
# Taken from kubernetes/kubernetes (Apache License 2.0):
#   cmd/kubeadm/app/apis/kubeadm/v1beta4/types.go, cmd/kubeadm/app/apis/bootstraptoken/v1/types.go,
#   staging/src/k8s.io/kube-proxy/config/v1alpha1/types.go, staging/src/k8s.io/kubelet/config/v1beta1/types.go
# The sources are of development after 1.36, not of a release's tag; those of kubeadm and kube-proxy were read in a fork.
# Only fields that the releases 1.31.4, 1.32.3, 1.33.4 and 1.34.3 know too are listed.
# `any` stands for maps, fractions, and the types that no template enters.
kinds:
  kubeadm.k8s.io/v1beta4 ClusterConfiguration: ClusterConfiguration
  kubeadm.k8s.io/v1beta4 InitConfiguration: InitConfiguration
  kubeproxy.config.k8s.io/v1alpha1 KubeProxyConfiguration: KubeProxyConfiguration
  kubelet.config.k8s.io/v1beta1 KubeletConfiguration: KubeletConfiguration
types:
  ClusterConfiguration:
    apiVersion: string
    kind: string
    etcd: Etcd
    networking: Networking
    kubernetesVersion: string
    controlPlaneEndpoint: string
    apiServer: APIServer
    controllerManager: any
    scheduler: any
    dns: any
    proxy: any
    certificatesDir: string
    imageRepository: string
    featureGates: any
    clusterName: string
    encryptionAlgorithm: string
    certificateValidityPeriod: duration
    caCertificateValidityPeriod: duration
  Etcd: { local: any, external: ExternalEtcd }
  ExternalEtcd: { endpoints: "[]string", caFile: string, certFile: string, keyFile: string }
  Networking: { serviceSubnet: string, podSubnet: string, dnsDomain: string }
  APIServer: { extraArgs: "[]Arg", extraVolumes: "[]any", extraEnvs: "[]any", certSANs: "[]string" }
  Arg: { name: string, value: string }
  InitConfiguration:
    apiVersion: string
    kind: string
    bootstrapTokens: "[]BootstrapToken"
    dryRun: bool
    nodeRegistration: NodeRegistrationOptions
    localAPIEndpoint: APIEndpoint
    certificateKey: string
    skipPhases: "[]string"
    patches: any
    timeouts: any
  BootstrapToken: { token: string, description: string, ttl: duration, expires: string, usages: "[]string", groups: "[]string" }
  NodeRegistrationOptions:
    name: string
    criSocket: string
    taints: "[]any"
    kubeletExtraArgs: "[]Arg"
    ignorePreflightErrors: "[]string"
    imagePullPolicy: string
    imagePullSerial: bool
  APIEndpoint: { advertiseAddress: string, bindPort: int }
  KubeProxyConfiguration:
    apiVersion: string
    kind: string
    featureGates: any
    clientConnection: any
    logging: any
    hostnameOverride: string
    bindAddress: string
    healthzBindAddress: string
    metricsBindAddress: string
    bindAddressHardFail: bool
    enableProfiling: bool
    showHiddenMetricsForVersion: string
    mode: string
    iptables: any
    ipvs: any
    nftables: any
    winkernel: any
    detectLocalMode: string
    detectLocal: any
    clusterCIDR: string
    nodePortAddresses: "[]string"
    oomScoreAdj: int
    conntrack: KubeProxyConntrackConfiguration
    configSyncPeriod: duration
    portRange: string
    windowsRunAsService: bool
  KubeProxyConntrackConfiguration:
    maxPerCore: int
    min: int
    tcpEstablishedTimeout: duration
    tcpCloseWaitTimeout: duration
    tcpBeLiberal: bool
    udpTimeout: duration
    udpStreamTimeout: duration
  KubeletConfiguration:
    apiVersion: string
    kind: string
    enableServer: bool
    staticPodPath: string
    podLogsDir: string
    syncFrequency: duration
    fileCheckFrequency: duration
    httpCheckFrequency: duration
    staticPodURL: string
    staticPodURLHeader: any
    address: string
    port: int
    readOnlyPort: int
    tlsCertFile: string
    tlsPrivateKeyFile: string
    tlsCipherSuites: "[]string"
    tlsMinVersion: string
    rotateCertificates: bool
    serverTLSBootstrap: bool
    authentication: KubeletAuthentication
    authorization: KubeletAuthorization
    registryPullQPS: int
    registryBurst: int
    eventRecordQPS: int
    eventBurst: int
    enableDebuggingHandlers: bool
    enableContentionProfiling: bool
    healthzPort: int
    healthzBindAddress: string
    oomScoreAdj: int
    clusterDomain: string
    clusterDNS: "[]string"
    streamingConnectionIdleTimeout: duration
    nodeStatusUpdateFrequency: duration
    nodeStatusReportFrequency: duration
    nodeLeaseDurationSeconds: int
    imageMinimumGCAge: duration
    imageMaximumGCAge: duration
    imageGCHighThresholdPercent: int
    imageGCLowThresholdPercent: int
    volumeStatsAggPeriod: duration
    kubeletCgroups: string
    systemCgroups: string
    cgroupRoot: string
    cgroupsPerQOS: bool
    cgroupDriver: string
    cpuManagerPolicy: string
    cpuManagerPolicyOptions: any
    cpuManagerReconcilePeriod: duration
    memoryManagerPolicy: string
    topologyManagerPolicy: string
    topologyManagerScope: string
    topologyManagerPolicyOptions: any
    qosReserved: any
    runtimeRequestTimeout: duration
    hairpinMode: string
    maxPods: int
    podCIDR: string
    podPidsLimit: int
    resolvConf: string
    runOnce: bool
    cpuCFSQuota: bool
    cpuCFSQuotaPeriod: duration
    nodeStatusMaxImages: int
    maxOpenFiles: int
    contentType: string
    kubeAPIQPS: int
    kubeAPIBurst: int
    serializeImagePulls: bool
    maxParallelImagePulls: int
    evictionHard: any
    evictionSoft: any
    evictionSoftGracePeriod: any
    evictionPressureTransitionPeriod: duration
    evictionMaxPodGracePeriod: int
    evictionMinimumReclaim: any
    podsPerCore: int
    enableControllerAttachDetach: bool
    protectKernelDefaults: bool
    makeIPTablesUtilChains: bool
    iptablesMasqueradeBit: int
    iptablesDropBit: int
    featureGates: any
    failSwapOn: bool
    memorySwap: any
    containerLogMaxSize: string
    containerLogMaxFiles: int
    containerLogMaxWorkers: int
    containerLogMonitorInterval: duration
    configMapAndSecretChangeDetectionStrategy: string
    systemReserved: any
    kubeReserved: any
    reservedSystemCPUs: string
    showHiddenMetricsForVersion: string
    systemReservedCgroup: string
    kubeReservedCgroup: string
    enforceNodeAllocatable: "[]string"
    allowedUnsafeSysctls: "[]string"
    volumePluginDir: string
    providerID: string
    kernelMemcgNotification: bool
    logging: any
    enableSystemLogHandler: bool
    enableSystemLogQuery: bool
    shutdownGracePeriod: duration
    shutdownGracePeriodCriticalPods: duration
    shutdownGracePeriodByPodPriority: "[]any"
    reservedMemory: "[]any"
    enableProfilingHandler: bool
    enableDebugFlagsHandler: bool
    seccompDefault: bool
    memoryThrottlingFactor: any
    registerWithTaints: "[]any"
    registerNode: bool
    tracing: any
    localStorageCapacityIsolation: bool
    containerRuntimeEndpoint: string
    imageServiceEndpoint: string
    failCgroupV1: bool
  KubeletAuthentication: { x509: KubeletX509Authentication, webhook: any, anonymous: KubeletAnonymousAuthentication }
  KubeletX509Authentication: { clientCAFile: string }
  KubeletAnonymousAuthentication: { enabled: bool }
  KubeletAuthorization: { mode: string, webhook: any }
