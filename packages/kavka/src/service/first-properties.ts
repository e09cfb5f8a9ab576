/** The default properties file of the service. */
export const SERVICE_PROPERTIES_FILE = '/etc/kavka/server.properties'

/** The initial content: a single node that accepts only local connections. */
export const FIRST_PROPERTIES = `# A single node for local clients. This file accepts the settings of Kafka's server.properties.
process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
controller.listener.names=CONTROLLER
log.dirs=/var/lib/kavka

# For three hosts, give each node its own node.id and advertised.listeners, and all nodes the same voters:
#   listeners=PLAINTEXT://:9092,CONTROLLER://:9093
#   advertised.listeners=PLAINTEXT://kafka-1.example.com:9092
#   controller.quorum.voters=1@kafka-1.example.com:9093,2@kafka-2.example.com:9093,3@kafka-3.example.com:9093
controller.quorum.voters=1@localhost:9093
`
