import { failure, success } from '../result.ts'
import type { Result } from '../result.ts'
import type { BrokerConfig } from './broker-keys.ts'
import { dataDirectoriesOf, problemOfCordons, withoutTrailingSlash } from './log-dirs.ts'
import type { ConfigError } from './config-error.ts'
import { ANY_HOSTS, LOOPBACK_HOST, parseAddress, parseListener, parseProtocolMap, parseVoter } from './listeners.ts'
import type { HostAndPort, ListenerAddress, QuorumVoter, SecurityProtocol } from './listeners.ts'

/** One listener of this node: its bind address, advertised address and role. */
export interface ListenerLayout {
  readonly name: string
  readonly bindHost: string
  readonly bindPort: number
  /** An advertised port of 0 means that the bound port is advertised. */
  readonly advertisedHost: string
  readonly advertisedPort: number
  readonly securityProtocol: SecurityProtocol
  readonly role: 'broker' | 'controller'
}

/** The validated combination of the listener, role and quorum settings. */
export interface NodeLayout {
  readonly isBroker: boolean
  readonly isController: boolean
  readonly listeners: readonly ListenerLayout[]
  /** Name of the listener that carries replication. */
  readonly interBrokerListener: string
  readonly interBrokerProtocol: SecurityProtocol
  /** The first of `controller.listener.names`. This node uses it to connect to controllers. */
  readonly controllerListener: string
  readonly controllerProtocol: SecurityProtocol
  /**
   * True if this controller has no controller listener and serves the quorum on its inter-broker listener instead, so
   * that a default single node can grow without a restart.
   */
  readonly sharesInterBrokerListener: boolean
  /** The static voters. Empty if the node finds the quorum through `bootstrapServers`. */
  readonly voters: readonly QuorumVoter[]
  readonly bootstrapServers: readonly HostAndPort[]
  readonly dataDirectories: readonly string[]
  readonly metadataDirectory: string
  /**
   * `isChosen` is true if the port was set explicitly. Otherwise, the node falls back to any free port when this port
   * is in use.
   */
  readonly http: { readonly host: string; readonly port: number; readonly isChosen: boolean }
}

/** The cluster ID of a new node that joins through bootstrap servers, until a controller has responded. */
export const UNKNOWN_CLUSTER_ID = ''

const HTTP_PORTS_BELOW = 1000

/**
 * Derives the layout; every contradiction is reported with its key. A listener advertises `defaultHost` if the settings
 * name no host for it.
 */
export function layoutOf(
  config: BrokerConfig,
  localHostName: string,
  defaultHost = localHostName,
): Result<NodeLayout, readonly ConfigError[]> {
  const errors: ConfigError[] = []
  const report = (key: string, value: string | null, problem: string): void => {
    errors.push({ key, value, problem })
  }
  const bound = parseAddresses('listeners', config.listeners, report)
  const advertised = parseAddresses('advertised.listeners', config.advertisedListeners, report)
  const entries = quorumVotersOf(config, localHostName)
  const voters = parseVoters(entries, config, report)
  const protocols = parseProtocolMap(config.listenerSecurityProtocolMap)
  if (!protocols.ok) report('listener.security.protocol.map', config.listenerSecurityProtocolMap, protocols.error)
  if (errors.length > 0 || !protocols.ok) return failure(errors)

  const names = controllerNames(config)
  const isController = config.processRoles.includes('controller')
  const interBrokerListener = (config.interBrokerListenerName ?? config.securityInterBrokerProtocol).toUpperCase()
  const listeners = bound.map((address) =>
    listenerLayout(
      address,
      advertised.find((one) => one.name === address.name),
      names,
      protocols.value,
      defaultHost,
    ),
  )
  checkAdvertised(advertised, bound, names, report)
  checkProtocols(config, listeners, protocols.value, report)
  checkRoles(config, listeners, interBrokerListener, voters, report)
  const dataDirectories = dataDirectoriesOf(config)
  const cordonProblem = problemOfCordons(config.cordonedLogDirs, dataDirectories)
  if (cordonProblem !== null) report('cordoned.log.dirs', config.cordonedLogDirs.join(','), cordonProblem)
  if (errors.length > 0) return failure(errors)
  return success({
    isBroker: config.processRoles.includes('broker'),
    isController,
    listeners,
    interBrokerListener,
    interBrokerProtocol: protocols.value.get(interBrokerListener) ?? 'PLAINTEXT',
    controllerListener: names[0]!,
    controllerProtocol: protocols.value.get(names[0]!) ?? 'PLAINTEXT',
    sharesInterBrokerListener: isController && mayShareListener(config, listeners),
    voters,
    bootstrapServers: config.controllerQuorumBootstrapServers.map(parseAddress).filter((address) => address !== null),
    dataDirectories,
    metadataDirectory: withoutTrailingSlash(config.metadataLogDir ?? dataDirectories[0]!),
    http: httpAddress(config, bound),
  })
}

type Report = (key: string, value: string | null, problem: string) => void

/** Sharing must give clients no new access: either nodes prove the secret, or every client is unrestricted already. */
function mayShareListener(config: BrokerConfig, listeners: readonly ListenerLayout[]): boolean {
  if (listeners.some(({ role }) => role === 'controller')) return false
  const isOpen = config.authorizerClassName === '' && listeners.every((one) => one.securityProtocol === 'PLAINTEXT')
  return isOpen || config.kavkaClusterSecret !== null
}

function controllerNames(config: Pick<BrokerConfig, 'controllerListenerNames'>): readonly string[] {
  return config.controllerListenerNames.map((name) => name.toUpperCase())
}

function parseAddresses(key: string, texts: readonly string[], report: Report): ListenerAddress[] {
  const addresses: ListenerAddress[] = []
  for (const text of texts) {
    const parsed = parseListener(text)
    if (!parsed.ok) {
      report(key, texts.join(','), parsed.error)
      continue
    }
    const { name, port } = parsed.value
    if (addresses.some((one) => one.name === name)) report(key, texts.join(','), `listener ${name} is listed twice`)
    if (
      key === 'listeners' &&
      port !== 0 &&
      addresses.some((one) => one.port === port && one.host === parsed.value.host)
    ) {
      report(key, texts.join(','), `port ${port} is used twice`)
    }
    addresses.push(parsed.value)
  }
  return addresses
}

/**
 * Returns the voters as `ID@HOST:PORT`. The sample server.properties of Kafka 4 lists only bootstrap servers (KIP-853).
 * A controller that lists only itself as a bootstrap server is the sole voter.
 */
export function quorumVotersOf(config: BrokerConfig, localHostName: string): readonly string[] {
  const voters = config.controllerQuorumVoters
  const [server = '', ...others] = config.controllerQuorumBootstrapServers
  if (voters.length > 0 || others.length > 0 || !config.processRoles.includes('controller')) return voters
  const only = `${config.nodeId}@${server}`
  const parsed = parseVoter(only)
  return parsed.ok && isOwnAddress(parsed.value, config, localHostName) ? [only] : voters
}

/** The host must match too, because all controllers of a cluster usually use the same port. */
function isOwnAddress({ host, port }: QuorumVoter, config: BrokerConfig, localHostName: string): boolean {
  const names = controllerNames(config)
  const controllersIn = (texts: readonly string[]): ListenerAddress[] =>
    texts.map(parseListener).flatMap((parsed) => (parsed.ok && names.includes(parsed.value.name) ? [parsed.value] : []))
  const bound = controllersIn(config.listeners)
  const hosts = [
    localHostName,
    ...[...bound, ...controllersIn(config.advertisedListeners)].map((address) => address.host),
  ]
  return bound.some((address) => address.port === port) && (LOOPBACK_HOST.test(host) || hosts.includes(host))
}

function parseVoters(entries: readonly string[], config: BrokerConfig, report: Report): QuorumVoter[] {
  const text = entries.join(',')
  const voters: QuorumVoter[] = []
  for (const entry of entries) {
    const parsed = parseVoter(entry)
    if (!parsed.ok) report('controller.quorum.voters', text, parsed.error)
    else if (parsed.value.port === 0 && entries.length > 1)
      report(
        'controller.quorum.voters',
        text,
        `'${entry}' needs a fixed port so that the other controllers can connect to it`,
      )
    else if (voters.some((voter) => voter.nodeId === parsed.value.nodeId)) {
      report('controller.quorum.voters', text, `node ${parsed.value.nodeId} is listed twice`)
    } else voters.push(parsed.value)
  }
  if (entries.length > 0) return voters
  const servers = config.controllerQuorumBootstrapServers
  if (servers.length === 0)
    report(
      'controller.quorum.voters',
      null,
      'must be set: list the controllers as ID@HOST:PORT,…, or set controller.quorum.bootstrap.servers to join an existing cluster',
    )
  for (const server of servers.filter((one) => parseAddress(one) === null))
    report('controller.quorum.bootstrap.servers', servers.join(','), `'${server}' must look like HOST:PORT`)
  return voters
}

function listenerLayout(
  address: ListenerAddress,
  advertised: ListenerAddress | undefined,
  controllers: readonly string[],
  protocols: ReadonlyMap<string, SecurityProtocol>,
  defaultHost: string,
): ListenerLayout {
  const role = controllers.includes(address.name) ? 'controller' : 'broker'
  const { host } = advertised ?? address
  return {
    name: address.name,
    bindHost: address.host,
    bindPort: address.port,
    advertisedHost: ANY_HOSTS.has(host) ? defaultHost : host,
    advertisedPort: advertised?.port ?? address.port,
    securityProtocol: protocols.get(address.name) ?? 'PLAINTEXT',
    role,
  }
}

function checkAdvertised(
  advertised: readonly ListenerAddress[],
  bound: readonly ListenerAddress[],
  controllers: readonly string[],
  report: Report,
): void {
  for (const { name, host, port } of advertised) {
    const text = `${name}://${host}:${port}`
    if (host !== '' && ANY_HOSTS.has(host)) {
      report(
        'advertised.listeners',
        text,
        `clients cannot connect to ${host}; use the host name or address that they use to reach this ` +
          `host, for example ${name}://${bound.find((one) => one.name === name)?.host === '127.0.0.1' ? '127.0.0.1' : 'broker1.example.com'}:${port}`,
      )
    }
    if (!bound.some((one) => one.name === name) && !controllers.includes(name)) {
      report('advertised.listeners', text, `listeners does not define a listener named ${name}`)
    }
  }
}

/**
 * Kafka rejects every listener that the protocol map omits. Here such a listener uses PLAINTEXT, unless its name or an
 * unused entry of the map shows that it was meant to be secured.
 */
function checkProtocols(
  config: BrokerConfig,
  listeners: readonly ListenerLayout[],
  protocols: ReadonlyMap<string, SecurityProtocol>,
  report: Report,
): void {
  const used = new Set([...listeners.map(({ name }) => name), ...controllerNames(config)])
  const hasUnusedEntry = protocols
    .entries()
    .some(([name, protocol]) => protocol !== 'PLAINTEXT' && name !== protocol && !used.has(name))
  for (const { name, role } of listeners) {
    if (protocols.has(name) || role === 'controller' || name === 'PLAINTEXT') continue
    if (hasUnusedEntry || /^(SSL|SASL_SSL|SASL_PLAINTEXT)$/.test(name))
      report(
        'listener.security.protocol.map',
        config.listenerSecurityProtocolMap,
        `no security protocol defined for listener ${name}. Add ${name}:PROTOCOL, with PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL`,
      )
  }
}

function checkRoles(
  config: BrokerConfig,
  listeners: readonly ListenerLayout[],
  interBrokerListener: string,
  voters: readonly QuorumVoter[],
  report: Report,
): void {
  const text = config.listeners.join(',')
  const isVoter = voters.some((voter) => voter.nodeId === config.nodeId)
  const hasController = listeners.some((one) => one.role === 'controller')
  if (config.processRoles.includes('controller')) {
    const mayJoin = config.controllerQuorumAutoJoinEnable || config.controllerQuorumBootstrapServers.length > 0
    if (!isVoter && !mayJoin)
      report(
        'controller.quorum.voters',
        config.controllerQuorumVoters.join(','),
        `it must include this controller, node ${config.nodeId}. To join an existing cluster, set controller.quorum.bootstrap.servers instead`,
      )
    if (!hasController && !isSoleVoterOnPortZero(config, voters))
      report(
        'listeners',
        text,
        `a controller needs a listener named in controller.listener.names (${config.controllerListenerNames.join(', ')})`,
      )
  } else {
    if (isVoter)
      report(
        'process.roles',
        config.processRoles.join(','),
        `node ${config.nodeId} is in controller.quorum.voters, so it must have the role controller`,
      )
    if (hasController)
      report('listeners', text, 'a node without the role controller must not bind a controller listener')
  }
  if (!config.processRoles.includes('broker')) return
  if (!listeners.some((one) => one.role === 'broker'))
    report('listeners', text, 'a broker needs a listener for clients')
  else if (!listeners.some((one) => one.role === 'broker' && one.name === interBrokerListener)) {
    report(
      'inter.broker.listener.name',
      interBrokerListener,
      `it must be one of the listeners of this broker (${text})`,
    )
  }
}

/** True for a combined node that is the sole voter on port 0. It needs no controller listener. */
function isSoleVoterOnPortZero({ processRoles }: BrokerConfig, [voter, ...others]: readonly QuorumVoter[]): boolean {
  return processRoles.includes('broker') && voter?.port === 0 && others.length === 0
}

/** The default HTTP port skips the ports of this node's listeners. */
function httpAddress(config: BrokerConfig, bound: readonly ListenerAddress[]): NodeLayout['http'] {
  const first = bound[0]!
  const host = config.kavkaHttpHost ?? first.host
  if (config.kavkaHttpPort !== null) return { host, port: config.kavkaHttpPort, isChosen: true }
  const taken = new Set(bound.map((address) => address.port))
  let port = first.port === 0 ? 0 : Math.max(1, first.port - HTTP_PORTS_BELOW)
  while (port > 0 && taken.has(port)) port--
  return { host, port, isChosen: false }
}
