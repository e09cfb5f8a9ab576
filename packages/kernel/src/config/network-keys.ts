import { boolean, int, list, long, optionalInt, optionalString, string } from './config-key.ts'
import { hostLimits } from './host-limits.ts'
import { DEFAULT_LISTENER } from './listeners.ts'
import { userPasswords } from './user-passwords.ts'

/** Listeners, sockets and connections. */
export const networkKeys = {
  listeners: list('listeners', {
    default: [DEFAULT_LISTENER],
    importance: 'HIGH',
    nonEmpty: true,
    doc: 'The addresses that this node binds, as NAME://HOST:PORT. An empty host or [::] binds all interfaces, and 0.0.0.0 their IPv4 addresses. Port 0 selects a free port.',
  }),
  advertisedListeners: list('advertised.listeners', {
    default: [],
    nonEmpty: true,
    importance: 'HIGH',
    doc: 'The addresses that clients and other brokers connect to, if they differ from listeners. An empty host stands for the fully qualified host name. 0.0.0.0 is not allowed.',
  }),
  listenerSecurityProtocolMap: string('listener.security.protocol.map', {
    default: 'SASL_SSL:SASL_SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL',
    doc: 'Maps listener names to security protocols. A controller listener that is not listed uses PLAINTEXT.',
  }),
  interBrokerListenerName: optionalString('inter.broker.listener.name', {
    default: null,
    doc: 'Listener that carries replication. Default: the listener named after security.inter.broker.protocol.',
  }),
  securityInterBrokerProtocol: string('security.inter.broker.protocol', {
    default: 'PLAINTEXT',
    doc: 'Security protocol between brokers, when inter.broker.listener.name is not set.',
  }),
  controllerListenerNames: list('controller.listener.names', {
    default: ['CONTROLLER'],
    importance: 'HIGH',
    nonEmpty: true,
    doc: 'Listener names of the controllers; brokers use the first one to reach them.',
  }),
  socketSendBufferBytes: int('socket.send.buffer.bytes', {
    default: 102400,
    min: -1,
    importance: 'HIGH',
    doc: 'SO_SNDBUF of client connections; -1 leaves the system default.',
  }),
  socketReceiveBufferBytes: int('socket.receive.buffer.bytes', {
    default: 102400,
    min: -1,
    importance: 'HIGH',
    doc: 'SO_RCVBUF of client connections; -1 leaves the system default.',
  }),
  socketRequestMaxBytes: int('socket.request.max.bytes', {
    default: 104857600,
    min: 1,
    importance: 'HIGH',
    doc: 'Maximum size of a request. The broker closes a connection that sends a larger one.',
  }),
  queuedMaxRequestBytes: long('queued.max.request.bytes', {
    default: 134217728,
    doc: 'Memory for the requests of all connections. When it is used up, the broker stops reading large requests until others complete. One request may exceed it. -1 disables the limit.',
  }),
  kavkaQueuedMaxResponseBytes: long('kavka.queued.max.response.bytes', {
    default: 134217728,
    doc: 'Memory for the unsent responses of all connections. Fetch responses become smaller as it fills up, and fetches wait when it is used up. -1 disables the limit.',
  }),
  socketListenBacklogSize: int('socket.listen.backlog.size', {
    default: 4096,
    min: 1,
    doc: 'Maximum number of connections waiting to be accepted. The operating system can lower it (net.core.somaxconn). When the backlog is full, clients retry after one second.',
  }),
  maxConnections: int('max.connections', {
    default: 2 ** 31 - 1,
    min: 0,
    scope: 'cluster-wide',
    doc: 'Maximum number of client connections to this node. Further connections wait until one closes.',
  }),
  maxConnectionsPerIp: int('max.connections.per.ip', {
    default: 2 ** 31 - 1,
    min: 0,
    scope: 'cluster-wide',
    doc: 'Maximum number of client connections from one IP address. Further connections are closed.',
  }),
  maxConnectionsPerIpOverrides: hostLimits('max.connections.per.ip.overrides', {
    default: [],
    scope: 'cluster-wide',
    doc: 'Per-host overrides of max.connections.per.ip, as HOST:COUNT,…',
  }),
  connectionsMaxIdleMs: long('connections.max.idle.ms', {
    default: 600000,
    doc: 'A connection that is idle for this long is closed. A negative value disables the timeout.',
  }),
  requestTimeoutMs: int('request.timeout.ms', {
    default: 30000,
    min: 1,
    importance: 'HIGH',
    doc: 'How long a broker waits for a response from another node.',
  }),
  telemetryMaxBytes: int('telemetry.max.bytes', {
    default: 1048576,
    min: 1,
    importance: 'LOW',
    doc: 'Maximum size of the metrics in one push from a client (KIP-714). They may decompress to four times this size.',
  }),
  kavkaTelemetryMaxSeries: int('kavka.telemetry.max.series', {
    default: 10000,
    min: 0,
    scope: 'cluster-wide',
    doc: 'Maximum number of series of client metrics that one broker exports. Further data points are dropped.',
  }),
  kavkaMetricsPerPartitionEnable: boolean('kavka.metrics.per.partition.enable', {
    default: true,
    scope: 'cluster-wide',
    doc: 'Whether /metrics has the series that exist for every partition or committed offset. Totals by broker, topic and group are always exported.',
  }),
  kavkaHttpPort: optionalInt('kavka.http.port', {
    default: null,
    min: -1,
    max: 65535,
    doc: 'HTTP port for metrics and health checks. Defaults to the port of the first listener minus 1000, or a free port if that one is in use. 0 selects a free port, and -1 disables HTTP.',
  }),
  kavkaHttpTls: boolean('kavka.http.tls', {
    default: false,
    doc: 'Enables HTTPS on kavka.http.port, with the certificate from ssl.keystore.location or listener.name.kavka.http.ssl.keystore.location.',
  }),
  kavkaHttpTlsAuto: boolean('kavka.http.tls.auto', {
    default: false,
    doc: 'Enables HTTPS, like kavka.http.tls, whenever the HTTP ports bind an address other than the loopback. `kavka secure` sets it.',
  }),
  kavkaHttpTlsTransition: boolean('kavka.http.tls.transition', {
    default: false,
    doc: 'Enable this temporarily, with kavka.http.tls, while the HTTP clients of a running cluster switch to HTTPS. The HTTP ports then also accept plain HTTP.',
  }),
  kavkaHttpUsers: userPasswords('kavka.http.users', {
    default: [],
    doc: 'Credentials for metrics and status on kavka.http.port, as NAME:PASSWORD,…. Health checks never require credentials. By default no credentials are required.',
  }),
  kavkaHttpHost: optionalString('kavka.http.host', {
    default: null,
    doc: 'Address that the HTTP port binds. Default: the host of the first listener.',
  }),
} as const
