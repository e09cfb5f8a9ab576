/** Decides from the settings how the users of the console or of another HTTP API authenticate. */
import { failure, listenerKeyName, servesHttps, success } from '@kavka/kernel'
import type { BrokerConfig, ListenerLayout, NodeLayout, Result } from '@kavka/kernel'
import { HTTP_ENDPOINT } from '@kavka/network'

export interface ConsoleAccess {
  /** The SASL users of this listener can log in to the console, and the listener's addresses appear in responses. */
  readonly listener: ListenerLayout
  /** The mTLS listener whose rules map client certificates to users, or null. */
  readonly certificateListener: string | null
  readonly isAnonymous: boolean
}

type ConfigOf = (listener: string) => BrokerConfig

/** The API whose access is decided. */
export interface HttpFeature {
  /** As in "the console". */
  readonly title: string
  readonly settingsPrefix: string
  readonly allowAnonymous: boolean
  /** Null for the node's HTTP port. */
  readonly port: number | null
}

/** The error names the setting to change. */
export function consoleAccessOf(
  config: BrokerConfig,
  layout: NodeLayout,
  configOf: ConfigOf,
  feature: HttpFeature,
): Result<ConsoleAccess, string> {
  if (feature.port === null && layout.http.port < 0)
    return failure(`${feature.settingsPrefix}.enable=true needs the HTTP port, but kavka.http.port=-1`)
  const isInterBroker = ({ name }: ListenerLayout): number => Number(name === layout.interBrokerListener)
  const listeners = layout.listeners
    .filter(({ role }) => role === 'broker')
    .toSorted((one, other) => isInterBroker(one) - isInterBroker(other))
  const usesMtls = ({ name, securityProtocol }: ListenerLayout): boolean =>
    securityProtocol === 'SSL' && configOf(name).sslClientAuth !== 'none'
  const authenticates = (one: ListenerLayout): boolean => one.securityProtocol.startsWith('SASL') || usesMtls(one)
  const chosen = config.kavkaConsoleListener?.toUpperCase()
  const listener =
    chosen === undefined
      ? (listeners.find(authenticates) ?? listeners[0])
      : listeners.find(({ name }) => name === chosen)
  if (listener === undefined) {
    const names = listeners.map(({ name }) => name).join(', ')
    return failure(`kavka.console.listener=${chosen} is not a broker listener of this node (${names})`)
  }
  if (!authenticates(listener)) return anonymousAccess(config, listener, feature)
  const certificateListener = [listener, ...listeners].find(
    (one) =>
      usesMtls(one) && servesHttps({ config, layout }) && verifiesAlike(configOf(HTTP_ENDPOINT), configOf(one.name)),
  )
  if (usesMtls(listener) && certificateListener !== listener)
    return failure(
      `The ${feature.title} authenticates users of listener ${listener.name} by client certificate: set kavka.http.tls=true and ${listenerKeyName(HTTP_ENDPOINT, 'ssl.client.auth')}=requested, with the truststore of that listener`,
    )
  return success({ listener, certificateListener: certificateListener?.name ?? null, isAnonymous: false })
}

function anonymousAccess(
  config: BrokerConfig,
  listener: ListenerLayout,
  { title, settingsPrefix, allowAnonymous }: HttpFeature,
): Result<ConsoleAccess, string> {
  const problem = `${settingsPrefix}.enable=true, but listener ${listener.name} does not authenticate clients`
  if (config.kavkaHttpUsers.length > 0)
    return failure(
      `${problem}, and kavka.http.users protects only the metrics. Enable SASL or mTLS on a listener to use the ${title}`,
    )
  if (!allowAnonymous)
    return failure(
      `${problem}. Enable SASL or mTLS, or set ${settingsPrefix}.allow.anonymous=true to let everyone who reaches the HTTP port act as User:ANONYMOUS`,
    )
  return success({ listener, certificateListener: null, isAnonymous: true })
}

/** If the HTTP port used a different truststore, it would accept certificates that the listener rejects. */
function verifiesAlike(http: BrokerConfig, listener: BrokerConfig): boolean {
  return (
    http.sslClientAuth !== 'none' &&
    http.sslTruststoreLocation === listener.sslTruststoreLocation &&
    http.sslTruststoreCertificates === listener.sslTruststoreCertificates
  )
}
