import { boolean, className, list, oneOf, optionalString, password, string } from './config-key.ts'

const FORMATS = 'PEM, PKCS12 or JKS; the format is detected from the content'
const STOCK =
  'Only the built-in Kafka class is recognized. With any other class, a TLS or SASL listener fails to start, because the class would not be enforced.'
const INLINE = 'as inline PEM text instead of a file'

/** TLS settings that apply to both nodes and clients. */
export const tlsKeys = {
  sslKeystoreLocation: optionalString('ssl.keystore.location', {
    default: null,
    scope: 'per-broker',
    holds: 'path',
    doc: `File with the private key and its certificates: ${FORMATS}.`,
  }),
  sslKeystorePassword: password('ssl.keystore.password', {
    scope: 'per-broker',
    doc: 'Password of the keystore file.',
  }),
  sslKeystoreType: string('ssl.keystore.type', {
    default: 'JKS',
    scope: 'per-broker',
    doc: 'Accepted for compatibility. The format is detected from the file content.',
  }),
  sslKeystoreKey: password('ssl.keystore.key', { scope: 'per-broker', doc: `The private key ${INLINE}.` }),
  sslKeystoreCertificateChain: password('ssl.keystore.certificate.chain', {
    scope: 'per-broker',
    doc: `The certificate chain, leaf certificate first, ${INLINE}.`,
  }),
  sslKeyPassword: password('ssl.key.password', {
    scope: 'per-broker',
    doc: 'Password of the private key, if it differs from the keystore password.',
  }),
  sslTruststoreLocation: optionalString('ssl.truststore.location', {
    default: null,
    scope: 'per-broker',
    holds: 'path',
    doc: `File with the trusted certificate authorities (CAs): ${FORMATS}. Defaults to the CAs of Node.js.`,
  }),
  sslTruststorePassword: password('ssl.truststore.password', {
    scope: 'per-broker',
    doc: 'Password of the truststore file.',
  }),
  sslTruststoreType: string('ssl.truststore.type', {
    default: 'JKS',
    scope: 'per-broker',
    doc: 'Accepted for compatibility. The format is detected from the file content.',
  }),
  sslTruststoreCertificates: password('ssl.truststore.certificates', {
    scope: 'per-broker',
    doc: `The trusted CA certificates ${INLINE}.`,
  }),
  sslEnabledProtocols: list('ssl.enabled.protocols', {
    default: ['TLSv1.2', 'TLSv1.3'],
    scope: 'per-broker',
    doc: 'The enabled TLS versions. Versions before TLSv1.2 are always disabled, even if listed.',
  }),
  sslProtocol: string('ssl.protocol', {
    default: 'TLSv1.3',
    scope: 'per-broker',
    doc: 'Accepted for compatibility; has no effect.',
  }),
  sslCipherSuites: list('ssl.cipher.suites', {
    default: [],
    scope: 'per-broker',
    doc: 'Cipher suites, by their Java or OpenSSL names. A TLS version without a suite in the list is disabled. Default: those of Node.js.',
  }),
  sslEndpointIdentificationAlgorithm: string('ssl.endpoint.identification.algorithm', {
    default: 'https',
    scope: 'per-broker',
    doc: 'With https, outgoing connections verify that the certificate matches the host name. An empty value disables host name verification.',
  }),
} as const

/** TLS settings that apply only to listeners. */
export const tlsListenerKeys = {
  sslClientAuth: oneOf('ssl.client.auth', ['required', 'requested', 'none'], {
    default: 'none',
    scope: 'per-broker',
    doc: 'Whether clients must present a certificate (mTLS). Its subject becomes the principal. For a SASL_SSL listener, set this key with the listener prefix.',
  }),
  sslPrincipalMappingRules: string('ssl.principal.mapping.rules', {
    default: 'DEFAULT',
    holds: 'words',
    doc: 'Rules that map a certificate subject to a user name: RULE:PATTERN/REPLACEMENT/[LU],…,DEFAULT.',
  }),
  kavkaSslLegacyPrincipalNames: boolean('kavka.ssl.legacy.principal.names', {
    default: true,
    importance: 'LOW',
    doc: "Whether a node refuses to start if super.users, mapping rules or, at its first start, ACLs spell a certificate's subject as OpenSSL does. Only Java's spelling matches.",
  }),
  sslEngineFactoryClass: className('ssl.engine.factory.class', { scope: 'per-broker', importance: 'LOW', doc: STOCK }),
  principalBuilderClass: className('principal.builder.class', {
    default: 'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder',
    scope: 'per-broker',
    doc: STOCK,
  }),
} as const
