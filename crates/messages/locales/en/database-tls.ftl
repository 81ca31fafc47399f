# Verification of the certificate of an external database or of an import's source.

note-database-ca-invalid = { $path } does not contain valid PEM certificates. Use the certificate of the CA that issued the database server's certificate, such as MySQL's ca.pem. To convert a DER file, run `openssl x509 -inform der -in FILE -out ca.pem`
note-database-certificate = the certificate of the database { $database } was rejected ({ $error }). { $cause ->
        [name] It does not list this host name or address as a subject alternative name. Connect to a name that it lists, or verify only the CA with `{ $verify-ca }`
        [validity] It has expired or is not valid yet. Renew it, or correct this host's clock
        [format] It is malformed or has X.509 version 1. Reissue it as version 3, with a subject alternative name
       *[untrusted] It is not a server certificate from the CA in `{ $ca-file }`. Check that the address is correct, and that the file contains the server's CA and any intermediate CAs
    }
note-import-ca-file-missing = this `--tls` mode verifies the source's certificate, and needs its CA. Add `--ca-file FILE`
note-import-ca-file-unused = this `--tls` mode does not verify the source's certificate, so `--ca-file` would be ignored. Use `--tls verify-ca` or `--tls verify-identity`
note-import-source-unverifiable = the source does not offer TLS, so its certificate cannot be verified. Check that the address is correct, and enable TLS on the source
