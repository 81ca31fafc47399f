# Quorate and `handover` set the keys under `cluster`.
cluster:
  imageRepository: ""
  version: ""
  storageClass: ""
  mysql: { host: "", port: 3306, user: "", password: "" }
bootstrapPassword: initial
region: default
# The last shell command of the Job. The tests make it wait or fail.
hook: "true"
