/** The connection settings of a client, with Kafka's names and defaults. */
import { configKey, tlsKeys } from '@kavka/kernel'
import type { ConfigValues } from '@kavka/kernel'

const { int, list, long, oneOf, optionalString, password, string } = configKey

const SECURITY_PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const

export const clientKeys = {
  bootstrapServers: list('bootstrap.servers', {
    nonEmpty: true,
    importance: 'HIGH',
    doc: 'The brokers used for the initial connection, as host:port,host:port.',
  }),
  clientId: string('client.id', {
    default: '',
    doc: 'The ID that identifies this client in broker logs, metrics and quotas.',
  }),
  requestTimeoutMs: int('request.timeout.ms', {
    default: 30_000,
    min: 0,
    doc: 'The maximum time to wait for a response.',
  }),
  defaultApiTimeoutMs: int('default.api.timeout.ms', {
    default: 60_000,
    min: 0,
    doc: 'The timeout of an operation, including retries.',
  }),
  retryBackoffMs: long('retry.backoff.ms', {
    default: 100,
    min: 0,
    doc: 'The backoff before the first retry. It doubles with each retry.',
  }),
  retryBackoffMaxMs: long('retry.backoff.max.ms', { default: 1_000, min: 0, doc: 'The maximum retry backoff.' }),
  reconnectBackoffMs: long('reconnect.backoff.ms', {
    default: 50,
    min: 0,
    doc: 'The backoff before reconnecting to a broker. It doubles with each failure.',
  }),
  reconnectBackoffMaxMs: long('reconnect.backoff.max.ms', {
    default: 1_000,
    min: 0,
    doc: 'The maximum reconnect backoff.',
  }),
  metadataMaxAgeMs: long('metadata.max.age.ms', {
    default: 300_000,
    min: 0,
    doc: 'The age at which metadata is refreshed even without errors.',
  }),
  metadataRecoveryStrategy: oneOf('metadata.recovery.strategy', ['none', 'rebootstrap'], {
    default: 'rebootstrap',
    doc: 'Whether to rebootstrap from bootstrap.servers when no known broker is reachable.',
  }),
  metadataRecoveryRebootstrapTriggerMs: long('metadata.recovery.rebootstrap.trigger.ms', {
    default: 300_000,
    min: 0,
    doc: 'The time without a Metadata response after which the client rebootstraps.',
  }),
  connectionsMaxIdleMs: long('connections.max.idle.ms', {
    default: 540_000,
    doc: 'The idle time after which a connection is replaced.',
  }),
  socketConnectionSetupTimeoutMs: long('socket.connection.setup.timeout.ms', {
    default: 10_000,
    min: 0,
    doc: 'The timeout for establishing a connection.',
  }),
  securityProtocol: oneOf('security.protocol', SECURITY_PROTOCOLS, {
    default: 'PLAINTEXT',
    doc: 'The security protocol used to connect to brokers.',
  }),
  ...tlsKeys,
  saslMechanism: string('sasl.mechanism', {
    default: 'GSSAPI',
    doc: 'The SASL mechanism: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER.',
  }),
  saslOauthbearerTokenEndpointUrl: optionalString('sasl.oauthbearer.token.endpoint.url', {
    default: null,
    doc: 'The URL of the OAuth token endpoint, or a file:/// URL of a file that contains the token.',
  }),
  saslOauthbearerClientCredentialsClientId: optionalString('sasl.oauthbearer.client.credentials.client.id', {
    default: null,
    doc: 'The OAuth client ID.',
  }),
  saslOauthbearerClientCredentialsClientSecret: password('sasl.oauthbearer.client.credentials.client.secret', {
    doc: 'The OAuth client secret.',
  }),
  saslOauthbearerScope: optionalString('sasl.oauthbearer.scope', { default: null, doc: 'The OAuth scope to request.' }),
  saslJaasConfig: password('sasl.jaas.config', { doc: 'The SASL credentials, as a JAAS login module configuration.' }),
} as const

export type ClientConfig = ConfigValues<typeof clientKeys>
