# Starts two registries that require the account `ci`: with plain HTTP on port 5001, and with TLS on port 5002.
# They serve the same images: this node's system images, under `private/`. Arguments: this host's address, and the password.
set -eu
address=$1
password=$2
mkdir -p /var/lib/containerd/test-registry
cd /var/lib/containerd/test-registry

salt=abcdefghijklmnopqrstuu
perl -e 'print "ci:", crypt($ARGV[0], "\$2y\$04\$$ARGV[1]"), "\n"' "$password" $salt > accounts
key="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
openssl req -x509 $key -subj /CN=test-ca -keyout ca.key -out ca.crt
openssl req -x509 $key -subj /CN=registry -CA ca.crt -CAkey ca.key -keyout server.key -out server.crt \
  -addext "subjectAltName=IP:$address" -addext basicConstraints=CA:FALSE

serve() {
  cat > "$1.yaml" <<END
version: 0.1
storage: { filesystem: { rootdirectory: $PWD/images } }
auth: { htpasswd: { realm: test, path: $PWD/accounts } }
http: { addr: "$address:$1", $2 }
END
  systemd-run --quiet --collect --unit "test-registry-$1" docker-registry serve "$PWD/$1.yaml"
  timeout 60 sh -c "until ss -Hltn 'sport = :$1' | grep -q .; do sleep 0.2; done"
}
serve 5001 ""
serve 5002 "tls: { certificate: $PWD/server.crt, key: $PWD/server.key }"

for image in $(ctr --namespace k8s.io images list --quiet | grep '^registry.k8s.io/[^@]*$'); do
  ctr --namespace k8s.io images push --local --plain-http --platform linux/amd64 --user "ci:$password" \
    "$address:5001/private/${image#*/}" "$image" > /dev/null
done
