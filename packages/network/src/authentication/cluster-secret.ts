/** The shared secret with which the nodes of a cluster authenticate each other. */
import { pbkdf2Sync, randomBytes } from 'node:crypto'
import { failure, success } from '@kavka/kernel'
import type { BrokerConfig, NodeLayout, Result } from '@kavka/kernel'
import { parseLoginModules, SCRAM_ITERATIONS_MIN } from '@kavka/security'

const LENGTH_MIN = 16
const SALT_KEY_BYTES = 32

type ConfigOf = (listener: string, mechanism: string | null) => BrokerConfig

export interface ClusterSecrets {
  /** The secrets that are accepted on broker listeners, in the order in which this node tries them. */
  readonly ofBrokers: readonly [string, ...string[]]
  /** The secrets that are accepted on controller listeners, in the order in which this node tries them. */
  readonly ofControllers: readonly [string, ...string[]]
  /**
   * Whether the controllers may have no secret. This is the case when only the brokers are configured with a password.
   */
  readonly isOptionalAtControllers: boolean
}

/**
 * Returns `kavka.cluster.secret`, or else the SASL passwords of the inter-broker and controller listeners. A dedicated
 * controller knows only the password of the controller listener. The alternate secret is the last choice. Returns null
 * if there is no secret.
 */
export function clusterSecretsOf(layout: NodeLayout, configOf: ConfigOf): Result<ClusterSecrets | null, string> {
  const { kavkaClusterSecret: secret, kavkaClusterAlternateSecret: alternate } = configOf(
    layout.interBrokerListener,
    null,
  )
  const short = Object.entries({ 'kavka.cluster.secret': secret, 'kavka.cluster.alternate.secret': alternate }).find(
    ([, value]) => value !== null && value.length < LENGTH_MIN,
  )
  if (short !== undefined) {
    return failure(
      `${short[0]} has less than ${LENGTH_MIN} characters and could be guessed. Generate one with \`openssl rand -base64 24\``,
    )
  }
  const secrets: ClusterSecrets | null =
    secret === null
      ? saslPasswordsOf(layout, configOf)
      : { ofBrokers: [secret], ofControllers: [secret], isOptionalAtControllers: false }
  if (alternate === null) return success(secrets)
  if (secrets === null) return failure('kavka.cluster.alternate.secret has no effect without kavka.cluster.secret')
  const { ofBrokers, ofControllers } = secrets
  return success({ ...secrets, ofBrokers: [...ofBrokers, alternate], ofControllers: [...ofControllers, alternate] })
}

function saslPasswordsOf(layout: NodeLayout, configOf: ConfigOf): ClusterSecrets | null {
  const passwordAt = (
    listener: string,
    protocol: string,
    key: 'saslMechanismInterBrokerProtocol' | 'saslMechanismControllerProtocol',
  ): string | undefined => {
    if (!protocol.startsWith('SASL')) return undefined
    const modules = parseLoginModules(configOf(listener, configOf(listener, null)[key]).saslJaasConfig ?? '')
    return modules.ok
      ? modules.value.map(({ options }) => options.get('password')).find((one) => one !== undefined)
      : undefined
  }
  const { interBrokerListener, interBrokerProtocol, controllerListener, controllerProtocol, isController } = layout
  const withBrokerMechanism = passwordAt(controllerListener, controllerProtocol, 'saslMechanismInterBrokerProtocol')
  const ofController =
    passwordAt(controllerListener, controllerProtocol, 'saslMechanismControllerProtocol') ?? withBrokerMechanism
  const general =
    passwordAt(interBrokerListener, interBrokerProtocol, 'saslMechanismInterBrokerProtocol') ??
    withBrokerMechanism ??
    ofController
  if (general === undefined) return null
  const isOptionalAtControllers = !isController && !controllerProtocol.startsWith('SASL')
  if (ofController === undefined || ofController === general)
    return { ofBrokers: [general], ofControllers: [general], isOptionalAtControllers }
  return { ofBrokers: [general], ofControllers: [ofController, general], isOptionalAtControllers }
}

/**
 * Returns the key from which SCRAM salts are derived for user names without a stored credential. These salts must be
 * stable and equal on all nodes, or they would reveal which users exist. Salts are public, so an attacker can use them
 * to guess the key's source offline. The key is therefore derived with PBKDF2, and never from an inter-broker password,
 * which may be short. Without `kavka.cluster.secret`, each process uses a random key.
 */
export function saltKeyOf(layout: NodeLayout, configOf: ConfigOf): Buffer {
  const secret = configOf(layout.interBrokerListener, null).kavkaClusterSecret
  return secret === null
    ? randomBytes(SALT_KEY_BYTES)
    : pbkdf2Sync(secret, 'salts of users', SCRAM_ITERATIONS_MIN, SALT_KEY_BYTES, 'sha512')
}
