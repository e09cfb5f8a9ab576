/** Creates a node's listeners and connects them to the API handlers and to gRPC. */
import type { ConnectionSocket } from '@kavka/client'
import { RejectionLog } from '@kavka/kernel'
import type { ListenerLayout } from '@kavka/kernel'
import type { AuditTrail, MetadataImage } from '@kavka/controller'
import { nodeId } from '@kavka/protocol'
import {
  ConnectionEnd,
  ConnectionLimits,
  connectLocally,
  createMemoryPools,
  AuthThrottle,
  Listener,
  LoginQueue,
  PendingLogins,
  Session,
} from '@kavka/network'
import type {
  BeyondLimit,
  ConnectionLimitsOptions,
  ConnectionRateLimit,
  NodeSecurity,
  NodeTrust,
  FailedAttempts,
  FairShares,
  MemoryPools,
  Peer,
} from '@kavka/network'
import { isBrokerProof, FrameMemory, RequestDispatcher } from '@kavka/broker'
import type { ApiTable, ClientGate, Delegation, DynamicConfig, RequestMeters, RequestQuotas } from '@kavka/broker'
import { isAwaitingRestore } from '@kavka/controller'
import type { NodeTransport } from '../world/node-transport.ts'
import type { World } from '../world/world.ts'
import type { NodeSettings, PartDependencies } from './node-settings.ts'

/** The limit on requests in flight per connection. Kafka handles one at a time. */
const REQUESTS_IN_FLIGHT_MAX = 64
/** Prevents a pipelining producer from exhausting memory while a follower is stalled. */
const REQUEST_BYTES_IN_FLIGHT_MAX = 2 * 1024 * 1024
/** A connection's requests wait while it has more unsent response bytes than this. A single response may be larger. */
const REPLY_BYTES_WAITING_MAX = 1024 * 1024

type Services = Parameters<NodeTransport['accept']>[1]
type DispatcherDeps = ConstructorParameters<typeof RequestDispatcher>[0]

export interface NodeListeners {
  readonly listeners: readonly Listener[]
  readonly limits: ConnectionLimits
  readonly pools: MemoryPools
  /** Opens an in-memory Kafka connection to this broker for an HTTP user. */
  readonly connectLocally: (caller: Delegation) => ConnectionSocket
  /** Applies the current `max.connections` settings. */
  settingsChanged(): void
}

export interface NodeListenersDependencies extends PartDependencies, Pick<World, 'net' | 'process'> {
  readonly dynamicConfig: DynamicConfig
  readonly transport: NodeTransport
  readonly meters: RequestMeters
  readonly quotas: RequestQuotas
  readonly connectionRate: ConnectionRateLimit
  readonly clients: ClientGate
  readonly acknowledgmentsResume: DispatcherDeps['responses']['acknowledgmentsResume']
  readonly startupReport: DispatcherDeps['startupReport']
  readonly nodeSecurity: NodeSecurity
  readonly trust: NodeTrust
  readonly shares: FairShares
  readonly guesses: FailedAttempts
  readonly audit: AuditTrail
  readonly image: () => MetadataImage
  tableOf(role: 'broker' | 'controller'): ApiTable
}

export function createListeners(settings: NodeSettings, deps: NodeListenersDependencies): NodeListeners {
  const { scheduler, loggers, net, transport, shares } = deps
  const logger = loggers.get('kafka.network.SocketServer')
  const limits = new ConnectionLimits(connectionLimits(settings, deps.dynamicConfig), {
    lookUp: (host) => net.lookUp(host),
    logger,
    descriptorsMax: deps.process.descriptorsMax,
    heapBytesMax: deps.process.lastingHeapBytesMax,
  })
  const refusals = new RejectionLog({ logger, clock: scheduler })
  const frames = new FrameMemory({ overwritesReleased: settings.overwritesReleasedMemory ?? false }, deps)
  const dispatcher = new RequestDispatcher({ ...callDependencies(deps), ...brokerChecks(settings, deps), frames })
  const pendingLogins = new PendingLogins({ scheduler })
  const loginQueue = new LoginQueue({ scheduler, pendingLogins })
  const { queuedMaxRequestBytes: requestBytes, kavkaQueuedMaxResponseBytes: responseBytes } = settings.config
  const pools = createMemoryPools({ requestBytes, responseBytes }, { scheduler, logger })
  const unitMs = settings.config.connectionFailedAuthenticationDelayMs
  const throttleFor = (address: string): AuthThrottle => new AuthThrottle({ address, unitMs }, deps)
  const listeners = settings.layout.listeners.map((layout) => {
    const allowed = servicesOf(layout, settings)
    const options = listenerOptions(layout, settings, allowed)
    return new Listener(
      { ...options, connection: { ...options.connection, allocateFrame: frames.allocate } },
      {
        net,
        scheduler,
        limits,
        connectionRate: deps.connectionRate,
        refusals,
        security: deps.nodeSecurity.of(layout.name),
        pendingLogins,
        loginQueue,
        shares,
        pools,
        requestOf: (frame, peer) => dispatcher.requestOf(frame, peer),
        nodes: {
          greeter: deps.trust.greeterAt(layout),
          throttleFor,
          refusalOf: (session, address) => deps.trust.refusalOf(session, layout, address),
        },
        acceptGrpc: allowed === null ? null : (socket, nodeId) => transport.accept(socket, allowed, nodeId),
      },
    )
  })
  let localCount = 0
  return {
    listeners,
    limits,
    pools,
    connectLocally: (caller) =>
      connectLocally(localPeerOf(caller, localCount++), connectionOptions(settings), {
        scheduler,
        pools,
        shares,
        requestOf: (frame, peer) => dispatcher.requestOf(frame, peer),
      }),
    settingsChanged: () => limits.reconfigure(connectionLimits(settings, deps.dynamicConfig)),
  }
}

function callDependencies(deps: NodeListenersDependencies): Omit<DispatcherDeps, 'isFromBroker' | 'isNode' | 'frames'> {
  const { meters, quotas, scheduler, clients, audit, startupReport } = deps
  const logger = deps.loggers.get('kafka.request.logger')
  const trace = {
    settings: () => deps.dynamicConfig.current,
    topicIdOf: (name: string) => deps.image().topics.byName.get(name)?.id,
    logger: logger.child({}, { level: 'debug' }),
  }
  return {
    tableOf: (role) => deps.tableOf(role),
    meters,
    quotas,
    scheduler,
    logger,
    trace,
    clients,
    responses: {
      acknowledgmentsResume: deps.acknowledgmentsResume,
      isAwaitingRestore: () =>
        isAwaitingRestore(deps.dynamicConfig.image, deps.dynamicConfig.current.kavkaRestoreRequired),
    },
    audit,
    startupReport,
  }
}

/** How the dispatcher recognizes other brokers. */
function brokerChecks(
  { config, layout }: NodeSettings,
  { trust, image }: NodeListenersDependencies,
): Pick<DispatcherDeps, 'isFromBroker' | 'isNode'> {
  const interBroker = layout.listeners.find(({ name }) => name === layout.interBrokerListener)
  return {
    isFromBroker: (proof, { listener }) =>
      listener === layout.interBrokerListener && isBrokerProof(proof, image(), nodeId(config.nodeId)),
    // Without node authentication, only the broker proof distinguishes brokers from clients.
    isNode: (peer, isFromBroker) =>
      peer.listener === interBroker?.name &&
      trust.refusalOf(peer.session, interBroker, peer.host) === null &&
      (peer.session.nodeId !== null || isFromBroker),
  }
}

function localPeerOf({ principal, ...origin }: Delegation, count: number): Peer {
  return {
    ...origin,
    isDelegated: true,
    connectionId: `http-${origin.host}-${count}`,
    connectionEnd: new ConnectionEnd(),
    role: 'broker',
    session: new Session(principal, null),
    software: { name: 'unknown', version: 'unknown' },
  }
}

function connectionOptions({ config }: Pick<NodeSettings, 'config'>): Parameters<typeof connectLocally>[1] {
  return {
    frameBytesMax: config.socketRequestMaxBytes,
    requestsInFlightMax: REQUESTS_IN_FLIGHT_MAX,
    requestBytesInFlightMax: REQUEST_BYTES_IN_FLIGHT_MAX,
    replyBytesWaitingMax: REPLY_BYTES_WAITING_MAX,
  }
}

function connectionLimits({ layout }: NodeSettings, dynamicConfig: DynamicConfig): ConnectionLimitsOptions {
  const { maxConnections, maxConnectionsPerIp, maxConnectionsPerIpOverrides } = dynamicConfig.current
  return {
    connectionsMax: maxConnections,
    connectionsMaxOfListeners: new Map(
      layout.listeners.map(({ name }) => [name, dynamicConfig.limitsOfListener(name).maxConnections]),
    ),
    connectionsPerIpMax: maxConnectionsPerIp,
    perIpOverrides: maxConnectionsPerIpOverrides,
  }
}

/** Returns the gRPC services that the listener offers to other nodes. */
function servicesOf({ role, name }: ListenerLayout, { layout }: NodeSettings): Services | null {
  if (role === 'controller') return 'controller'
  if (name !== layout.interBrokerListener) return null
  return layout.sharesInterBrokerListener ? 'replication-and-controller' : 'replication'
}

/** As in Kafka, the inter-broker listener is exempt from the limit only if clients have another listener. */
function beyondLimitOf(allowed: Services | null, { listeners }: NodeSettings['layout']): BeyondLimit {
  if (allowed === null) return 'nobody'
  const isShared = allowed !== 'controller' && listeners.filter(({ role }) => role === 'broker').length === 1
  return isShared ? 'nodes' : 'everybody'
}

function listenerOptions(
  { name, role, securityProtocol, bindHost, bindPort }: ListenerLayout,
  { config, layout }: NodeSettings,
  allowed: Services | null,
): ConstructorParameters<typeof Listener>[0] {
  return {
    name,
    role,
    securityProtocol,
    bindHost,
    bindPort,
    backlog: config.socketListenBacklogSize,
    connectionsIdleMsMax: config.connectionsMaxIdleMs,
    beyondLimit: beyondLimitOf(allowed, layout),
    connection: connectionOptions({ config }),
  }
}
