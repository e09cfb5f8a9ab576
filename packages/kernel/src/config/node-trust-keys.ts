import { boolean, password, string } from './config-key.ts'

/** Settings for authentication between nodes. */
export const nodeTrustKeys = {
  kavkaClusterSecret: password('kavka.cluster.secret', {
    importance: 'HIGH',
    doc: 'Shared secret with which the nodes of a cluster authenticate each other. It must be the same on every node and at least 16 characters long.',
  }),
  kavkaClusterAlternateSecret: password('kavka.cluster.alternate.secret', {
    doc: 'A second secret that this node accepts from other nodes, and tries if a node rejects kavka.cluster.secret. Set it only while you rotate the secret.',
  }),
  saslMechanismControllerProtocol: string('sasl.mechanism.controller.protocol', {
    default: 'GSSAPI',
    doc: 'The SASL mechanism whose sasl.jaas.config has the password for the controller listener, if kavka.cluster.secret is not set.',
  }),
  kavkaSecurityTransition: boolean('kavka.security.transition', {
    default: false,
    importance: 'HIGH',
    doc: 'Enable this temporarily while you secure a running cluster with rolling restarts. Listeners then also accept connections without TLS, SASL or node authentication.',
  }),
} as const
