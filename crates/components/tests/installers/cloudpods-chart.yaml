# yunionio/ocboot, charts/cloudpods: values.yaml at commit 0275a3be (3.10.13), and what templates/cluster.yaml reads of it.
operator:
  replicaCount: number
  syncUser: flag
  image: {repository: text, tag: text, pullPolicy: Always | IfNotPresent | Never}
localPathCSI: {enabled: flag}
cluster!:
  mysql!: {host!: text, port: number, user!: text, password!: text, statefulset!: {enabled!: flag}}
  version: text
  productVersion: CMP | FullStack | Edge
  imageRepository: text
  publicEndpoint!: text
  edition: ce | ee
  storageClass: text
ingress: {enabled: flag, className: text}
