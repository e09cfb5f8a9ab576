# Runs `kavka secure` for compose.secure.yaml. The first run creates the credentials, and later runs renew certificates.
# $1 is the volume of the nodes, and $2 that of Prometheus. It runs as root, so only root can read the CA's key.
set -eu
nodes=$1
scrape=$2

for id in 1 2 3; do
  file=$nodes/node-$id.properties
  [ -e "$file" ] && continue
  # The certificates and the scrape targets follow from these settings, which must match compose.yaml.
  cat >"$file.new" <<END
node.id=$id
process.roles=broker,controller
controller.quorum.voters=1@kafka-1:9193,2@kafka-2:9193,3@kafka-3:9193
listeners=PLAINTEXT://:19092,HOST://:$((9091 + id)),CONTROLLER://:9193
advertised.listeners=PLAINTEXT://kafka-$id:19092,HOST://localhost:$((9091 + id))
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
kavka.http.port=8080
END
  chown "${NODE_USER:-1000}" "$file.new"
  mv "$file.new" "$file"
done

# Its output can contain credentials, which do not belong in a container's log.
kavka secure "$nodes" >/dev/null

for name in prometheus.yaml alerts.yaml authority.pem; do
  install -o "${PROMETHEUS_USER:-65534}" -m 400 "$nodes/security/$name" "$scrape/$name"
done
echo "The cluster is secured. The administrator's credentials are in $nodes/security/admin.properties."
