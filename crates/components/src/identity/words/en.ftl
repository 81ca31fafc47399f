component-identity = host certificates
watch-identity-certificate = a certificate of the cluster expires within 30 days. Run `quorate apply` to renew it
note-certificate-expiring = certificate { $path } on { $host } expires on { $until }. Run `quorate apply` to renew all certificates that are due
note-certificate-expired = certificate { $path } expired on { $until }. Run `quorate apply`; if the certificate is your own, replace its file first
