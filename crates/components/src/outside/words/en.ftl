component-outside = externally managed services
note-outside-lost = { $what }: no host that needs it can use it
note-export-nothing = the file has no `external` endpoint with hosts of the cluster behind it, so there is nothing for a load balancer of yours to do
note-export-needs-checks = nginx cannot ask the agents which server of { $endpoint } may be used, and would send writes to all: use `--for haproxy` or `--for f5`
note-endpoint-external-silent = nobody gets an answer at { $address }, the load balancer of { $endpoint }: `quorate export balancer` prints what its keeper needs
