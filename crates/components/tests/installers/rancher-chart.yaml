# rancher/rancher: the values for exposure, availability and air-gapped sites that the chart of v2.15.0 reads.
hostname!: text
bootstrapPassword: text
replicas: number
antiAffinity: preferred | required
tls: ingress | external
privateCA: flag
ingress: {enabled: flag}
useBundledSystemChart: flag
systemDefaultRegistry: text
rancherImage: text
proxy: text
noProxy: text
# Rancher passes these to the charts of its webhook and of Fleet.
webhook: {replicaCount: number, podDisruptionBudget: {enabled: flag, minAvailable: number}, affinity: any}
fleet: {controller: {replicas: number}, gitjob: {replicas: number}, helmops: {replicas: number}}
