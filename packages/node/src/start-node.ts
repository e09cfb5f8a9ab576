/**
 * Assembles and starts a node: logs, quorum and listeners, then a broker's registration and heartbeats until it is
 * unfenced. Each step starts as soon as its dependencies are ready.
 */
import { AssertionError, failure, HeapBudget, success } from '@kavka/kernel'
import type { ListenerLayout, Result } from '@kavka/kernel'
import { AUDIT_LOGGER, AuditTrail, emptyImage, modeOf } from '@kavka/controller'
import type { ClusterClock } from '@kavka/controller'
import { FairShares } from '@kavka/network'
import { nodeId as brandedNodeId } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import {
  ClientGate,
  ControllerMembership,
  DynamicConfig,
  LoggerLevels,
  newIncarnation,
  ReadinessProbe,
} from '@kavka/broker'
import type { BrokerReporter, Incarnation, Membership, PeerServices } from '@kavka/broker'
import { registerMemoryPoolMetrics } from './metrics/memory-pool-metrics.ts'
import { registerQuotaMetrics } from './metrics/quota-metrics.ts'
import { registerSecurityMetrics } from './metrics/security-metrics.ts'
import { bindListener } from './assembly/bind-listener.ts'
import { createReporter } from './assembly/broker-reporter.ts'
import { createBrokerSide, openLogs } from './assembly/broker-side.ts'
import { settingsErrors } from './assembly/check-node.ts'
import { clocksOf, withClusterTime } from './assembly/cluster-time.ts'
import { DATA_ENTRY_NAMES } from './assembly/data-entry-names.ts'
import { watchKeptLogs } from './assembly/kept-metadata-logs.ts'
import { findCluster } from './assembly/find-cluster.ts'
import { followMetadata } from './assembly/follow-metadata.ts'
import { BoundMetadataDirectory, recordMetadataDisk } from './assembly/node-disks.ts'
import { createQuotas } from './assembly/node-quotas.ts'
import { createHttpApis, servesConsole, servesHttpApi } from './assembly/http-apis.ts'
import { createHttpPort } from './assembly/http-port.ts'
import type { HttpPort } from './assembly/http-port.ts'
import { createListeners } from './assembly/listeners.ts'
import type { NodeListeners } from './assembly/listeners.ts'
import { createMetadataSide } from './assembly/metadata-side.ts'
import type { MetadataSide } from './assembly/metadata-side.ts'
import { registerBrokerMetrics, registerNodeMetrics } from './assembly/node-metrics.ts'
import { DiskAccountants, ScheduledBatchWorkers } from '@kavka/storage'
import type { BatchWorkers } from '@kavka/storage'
import type { NodeSettings, RunningNode } from './assembly/node-settings.ts'
import type { NodeDependencies, NodeParts } from './assembly/node-parts.ts'
import { boundListeners, buildName, clientAddressOf, httpUrlOf, servingLine } from './assembly/serving-line.ts'
import { secureNode } from './assembly/secure-node.ts'
import type { SecuredNode } from './assembly/secure-node.ts'
import type { SchemaRegistrySlot } from './assembly/registry-slot.ts'
import { createTables } from './assembly/services.ts'
import { startupReportOf } from './assembly/startup-report.ts'
import { StopList } from './assembly/stop-list.ts'
import { noteJoining, noteOwnPort, readQuorumFile, votersOf, withQuorumAddresses } from './assembly/voters.ts'
import type { NodeTransport } from './world/node-transport.ts'
import { watchVitals } from './assembly/broker-vitals.ts'
import { createTrafficMeters } from './assembly/traffic-meters.ts'
import { DiskMeter } from './vitals/disk-meter.ts'
import { ContainerHealth } from './http/container-health.ts'
import { MeteredFileSystem, meteredStore } from './vitals/metered-disks.ts'

/** How long requests in flight may take to complete during shutdown. */
const CONNECTION_GRACE_MS = 1_000

/**
 * Resolves when the node is serving. On failure, everything is stopped and the error is a message for the operator.
 * `stopRequested` aborts a startup that is waiting for other nodes, which can take a minute.
 */
export async function startNode(
  settings: NodeSettings,
  world: NodeDependencies,
  stopRequested: Promise<void> = new Promise(() => {}),
): Promise<Result<RunningNode, string>> {
  const stops = new StopList()
  try {
    const started = await bringUp(settings, world, stopRequested, stops)
    if (!started.ok) await stops.stop()
    return started
  } catch (error) {
    await stops.stop()
    if (error instanceof AssertionError) throw error
    return failure(messageOf(error as Error))
  }
}

/**
 * Starts the node's components, from storage up to the listeners. Components that have started are later stopped in
 * reverse order.
 */
async function bringUp(
  configured: NodeSettings,
  world: NodeDependencies,
  stopRequested: Promise<void>,
  stops: StopList,
): Promise<Result<RunningNode, string>> {
  const opened = await openState(configured, world, stopRequested, stops)
  if (!opened.ok) return opened
  const { settings, deps, metadata, failed } = opened.value
  const endpoints = createEndpoints(settings, opened.value, stops)
  const { http, listeners, limits, memberships, logins, connectLocally, peerServices } = endpoints
  const { config, layout } = settings
  const { broker } = opened.value
  const { reporter } = endpoints
  const httpApis = await createHttpApis(
    settings,
    broker &&
      reporter && {
        ...deps,
        http,
        logins,
        connectLocally,
        peerServices,
        metadata,
        broker,
        reporter,
        stops,
        image: () => metadata.loader.image,
      },
  )
  if (!httpApis.ok) return httpApis

  // Only now are the directories known to be this node's.
  if (world.fs.restrictDirectory !== undefined)
    for (const directory of [...layout.dataDirectories, layout.metadataDirectory])
      await world.fs.restrictDirectory(directory, DATA_ENTRY_NAMES)
  deps.storedKeys.startWriting()
  // This must finish before any port is bound. A failed startup closes the listeners, and no listener may bind a port
  // after that.
  await limits.prepare()
  await Promise.all([
    http.listen(),
    httpApis.value.listen(),
    ...listeners.map((listener) => bindListener(listener, world.net)),
  ])
  const bound = boundListeners(layout, listeners)
  noteOwnPort(deps.voters, brandedNodeId(config.nodeId), bound)
  stops.add(() => metadata.handOver())
  for (const membership of memberships)
    stops.add(() => membership.leave(config.controlledShutdownEnable ? 'controlled' : 'at-once'))
  stops.add(() => httpApis.value.close())

  const ports = new Map(listeners.map(({ name, port }) => [name, port]))
  const running = {
    servingLine: servingLine(settings, buildName(world), bound),
    clientAddress: clientAddressOf(bound),
    clusterId: settings.clusterId,
    ports,
    httpPort: http.port,
    httpUrl: http.port < 0 ? null : httpUrlOf(settings, http.port),
    httpRoutes: () => http.routes,
    consoleUrl: servesConsole(settings) ? httpUrlOf(settings, http.port) : null,
    serviceUrls: httpApis.value.urls(),
    failed,
    stop: () => stops.stop(),
  }
  return Promise.race([
    join(metadata, memberships, withQuorumAddresses(settings, bound), stops).then((joined) =>
      joined.ok ? success(running) : joined,
    ),
    stopRequested.then(() => failure('shutdown was requested during startup')),
    failed.then((cause) => failure(messageOf(cause))),
  ])
}

/** The services that the parts of a node share. Each part declares the ones that it uses. */
interface SharedServices extends NodeDependencies, SecuredNode {
  readonly loggers: LoggerLevels
  readonly clusterClock: ClusterClock
  readonly audit: AuditTrail
  readonly batchWorkers: BatchWorkers
  readonly incarnation: Incarnation
  readonly clients: ClientGate
  readonly shares: FairShares
  readonly heapBudget: HeapBudget
  readonly disks: DiskMeter
  readonly dynamicConfig: DynamicConfig
  readonly voters: ReturnType<typeof votersOf>
  readonly transport: NodeTransport
  readonly schemaRegistry: SchemaRegistrySlot
}

interface NodeState extends Pick<NodeParts, 'metadata' | 'broker' | 'failed'> {
  /** The configured settings, with the cluster ID that the node has found. */
  readonly settings: NodeSettings
  readonly deps: SharedServices &
    Pick<SecuredNode, 'storedKeys'> & { readonly keptMetadataLogs: () => readonly string[] }
}

interface Endpoints extends NodeListeners, HttpPort {
  readonly memberships: readonly Membership[]
  readonly reporter: BrokerReporter | null
  readonly peerServices: PeerServices
}

/** Opens the credentials, the logs and the metadata store, and builds the parts that own them. */
async function openState(
  configured: NodeSettings,
  world: NodeDependencies,
  stopRequested: Promise<void>,
  stops: StopList,
): Promise<Result<NodeState, string>> {
  const { config, layout } = configured
  const nodeId = brandedNodeId(config.nodeId)
  const loggers = new LoggerLevels(world.logger)
  const audit = new AuditTrail({ logger: loggers.get(AUDIT_LOGGER), clock: world.scheduler })
  const schemaRegistry: SchemaRegistrySlot = { current: null }
  // Any part of the node can report a fatal error. The first one is kept.
  const { promise: failed, resolve: fail } = Promise.withResolvers<Error>()
  const { unboundFs, ...storage } = storageOf(configured, world, fail, stops)
  const quorumFile = readQuorumFile(layout, world.fs)
  const deps = {
    ...world,
    ...clocksOf(configured, world, loggers),
    ...storage,
    loggers,
    audit,
    schemaRegistry,
    batchWorkers: batchWorkersOf(world, loggers),
    incarnation: newIncarnation(world.random),
    clients: new ClientGate(),
    accountants: new DiskAccountants(),
    heapBudget: new HeapBudget(world.process.lastingHeapBytesMax, world.scheduler),
  }
  stops.add(() => deps.batchWorkers.stop())
  const { incarnation } = deps
  const dynamicConfig = new DynamicConfig(
    { ...configured, nodeId, image: emptyImage },
    { logger: loggers.get('kafka.server.DynamicBrokerConfig') },
  )
  const refusal =
    unsupervisedError(configured, world) ?? settingsErrors(configured, quorumFile, { ...world, dynamicConfig })[0]
  if (refusal !== undefined) return failure(refusal)
  const configuredVoters = votersOf(configured, quorumFile)
  const secured = await secureNode(configured, { ...withClusterTime(deps), dynamicConfig, voters: configuredVoters })
  if (!secured.ok) return secured
  const { nodeSecurity, trust } = secured.value
  stops.add(() => nodeSecurity.stop())

  const found = await findCluster(configured, quorumFile, { ...deps, voters: configuredVoters, trust, stopRequested })
  if (!found.ok) return found
  const { clusterId, overridesVoters } = found.value
  const settings = { ...configured, clusterId }

  if (!layout.isBroker) recordMetadataDisk(layout, deps)
  // The log manager binds its own directories.
  const opened = layout.isBroker ? await openLogs(settings, dynamicConfig, { ...deps, fs: unboundFs }) : success(null)
  if (!opened.ok) return opened
  const logs = opened.value
  // A broker that has not registered in this run keeps its previous epoch, because that is the epoch that the
  // controller knows.
  if (logs !== null)
    stops.add(() => logs.close(incarnation.brokerEpoch < 0 ? logs.previousBrokerEpoch : incarnation.brokerEpoch))

  const file = overridesVoters ? noteJoining(settings, incarnation.id, deps.fs) : quorumFile
  const voters = overridesVoters ? votersOf(settings, file) : configuredVoters
  const transport = world.createTransport({ clusterId, nodeId, voters }, { ...deps, trust })
  stops.add(() => transport.close())
  const past = logs === null || [...logs.logs()].length === 0 ? 'new' : 'member'
  const connected = { ...deps, transport, voters, fail }
  const metadata = await createMetadataSide({ ...settings, past, quorumFile: file }, connected)
  stops.add(() => metadata.stop())

  const broker =
    logs === null ? null : createBrokerSide(settings, metadata, { logs, dynamicConfig }, { ...connected, trust })
  if (broker !== null) stops.add(() => broker.stop())
  const keptMetadataLogs = watchKeptLogs(settings.layout.metadataDirectory, deps.fs)
  const shares = new FairShares(world.scheduler)
  const shared = { ...deps, ...secured.value, dynamicConfig, voters, transport, shares, keptMetadataLogs }
  return success({ settings, deps: shared, metadata, broker, failed })
}

/** Meters the node's disk access, and binds it to the metadata directory. */
function storageOf(
  { layout }: NodeSettings,
  world: NodeDependencies,
  fail: (cause: Error) => void,
  stops: StopList,
): Pick<SharedServices, 'disks' | 'fs' | 'openStore'> & { readonly unboundFs: MeteredFileSystem } {
  const disks = new DiskMeter([...layout.dataDirectories, layout.metadataDirectory], world.scheduler)
  const unboundFs = new MeteredFileSystem(world.fs, disks)
  const bound = new BoundMetadataDirectory(layout.metadataDirectory, { ...world, disk: unboundFs, fail })
  stops.add(() => bound.stop())
  const openStore = (directory: string) =>
    bound.openStore(directory, async () => meteredStore(await world.openStore(directory, world.logger), disks))
  return { disks, fs: bound.fs, unboundFs, openStore }
}

function batchWorkersOf({ createBatchWorkers, scheduler }: NodeDependencies, loggers: LoggerLevels): BatchWorkers {
  const logger = loggers.get('kafka.log.LogManager')
  return createBatchWorkers?.(logger) ?? new ScheduledBatchWorkers((run) => scheduler.soon(run))
}

function unsupervisedError({ config }: NodeSettings, { monitorHost }: NodeDependencies): string | null {
  if (monitorHost !== undefined || config.kavkaProcesses === 1 || config.kavkaProcesses === 'auto') return null
  return `kavka.processes=${config.kavkaProcesses} works only with \`kavka server\`. Remove the setting`
}

/** Builds the listeners, the HTTP port and the metrics. Nothing is bound yet. */
function createEndpoints(settings: NodeSettings, state: NodeState, stops: StopList): Endpoints {
  const { deps, metadata, broker, failed } = state
  const { metrics, dynamicConfig, nodeSecurity, trust, clients } = deps
  const { loader } = metadata
  const nodeId = brandedNodeId(settings.config.nodeId)
  const { topicMeters, requestMeters, overload } = createTrafficMeters(broker, deps)
  const nodeQuotas = createQuotas(dynamicConfig, deps, () => loader.publishedImage.clientQuotas)
  const reporter: BrokerReporter | null =
    broker &&
    createReporter(nodeId, broker, {
      ...deps,
      ...nodeQuotas,
      metadata,
      build: buildName(deps),
      topicMeters: topicMeters!,
      overload: overload!,
      interBrokerListener: settings.layout.interBrokerListener,
      listeners: () => listeners,
    })
  const peerServices: PeerServices = new Map()
  const timed = withClusterTime(deps)
  const tables = createTables(settings, metadata, broker, topicMeters, { ...timed, reporter, peerServices })
  const nodeListeners = createListeners(settings, {
    ...timed,
    ...nodeQuotas,
    meters: requestMeters,
    image: () => loader.image,
    tableOf: (role) => tables[role]!,
    acknowledgmentsResume: () => broker?.transactions.markers.commits.resumed ?? null,
    startupReport: (peer) => startupReportOf(settings, metadata, peer),
  })
  const { listeners, pools } = nodeListeners
  for (const feature of broker?.features ?? []) feature.useListeners?.(nodeListeners)
  const memberships = membershipsOf(nodeId, { deps, metadata, broker })

  registerNodeMetrics(settings, deps, metadata, listeners)
  registerMemoryPoolMetrics(metrics, pools)
  registerQuotaMetrics(metrics, deps.scheduler, { ...nodeQuotas, mutations: metadata.controller?.mutations ?? null })
  const scrape =
    broker === null ? metrics : registerBrokerMetrics(settings, { ...deps, reporter: reporter! }, metadata, broker)
  const vitals = broker && watchVitals(settings, { ...nodeListeners, metadata, broker, overload: overload! }, deps)
  for (const monitor of [vitals, reporter?.lag]) stops.add(() => monitor?.stop())
  const readiness = new ReadinessProbe({
    nodeId,
    hasActiveController: () => metadata.quorum.role.leaderId !== null,
    image: () => loader.image,
    lifecycle: () => broker?.membership ?? null,
    controllerFailure: () => trust.controllerFailure,
    isJoiningQuorum: () => metadata.isJoiningQuorum(),
    replicationProblems: () => [...(vitals?.problems ?? []), ...(broker?.replicationCheck?.problems ?? [])],
  })
  const own = { scrape, readiness: () => readiness.ask(), health: healthOf(state, readiness, vitals) }
  const isDecommissioned = (): boolean => modeOf(loader.image, nodeId) === 'decommissioned'
  const monitoring = { ...own, ...deps.monitorHost?.({ ...own, isDecommissioned }) }
  const { http, logins } = createHttpPort(settings, { ...deps, ...monitoring })
  registerSecurityMetrics(
    metrics,
    logins.isOpen && !servesHttpApi(settings) ? listeners : [...listeners, logins],
    nodeSecurity,
  )
  stops.add(() => [pools.requests, pools.responses].forEach((pool) => pool.stop()))
  stops.add(() => http.close())
  stops.add(() => closeListeners(listeners))
  stops.add(() => clients.stop())
  followMetadata(loader, broker, { dynamicConfig, listeners: nodeListeners, nodeSecurity, topicMeters })
  deps.assembled?.({ metadata, broker, tables, listeners, nodeSecurity, schemaRegistry: deps.schemaRegistry, failed })

  return { ...nodeListeners, http, logins, memberships, reporter, peerServices }
}

function healthOf(
  { deps, metadata, broker }: Pick<NodeState, 'deps' | 'metadata' | 'broker'>,
  readiness: ReadinessProbe,
  vitals: { readonly problems: readonly string[] } | null,
): ContainerHealth {
  return new ContainerHealth({
    clock: deps.scheduler,
    awaitsPeers: () =>
      // A broker can know the active controller and still be unable to reach it in order to register.
      metadata.quorum.role.leaderId === null || (broker !== null && deps.incarnation.brokerEpoch < 0)
        ? deps.trust.controllerFailure === null
        : broker?.replicationCheck?.awaitsPeers === true || readiness.awaitsOnlyConnections(),
    hasOwnProblem: () => (vitals?.problems.length ?? 0) > 0,
  })
}

async function closeListeners(listeners: Endpoints['listeners']): Promise<void> {
  await Promise.all(listeners.map((listener) => listener.close(CONNECTION_GRACE_MS)))
}

function membershipsOf(
  nodeId: NodeId,
  { deps, metadata, broker }: Pick<NodeState, 'deps' | 'metadata' | 'broker'>,
): Membership[] {
  const { controller, loader, channel, imageChanges } = metadata
  const image = () => loader.image
  return [
    ...(controller === null ? [] : [new ControllerMembership({ nodeId }, { ...deps, channel, imageChanges, image })]),
    ...(broker === null ? [] : [broker.membership]),
  ]
}

/** Resolves when the quorum has an active controller and that controller has admitted this node. */
async function join(
  metadata: MetadataSide,
  memberships: readonly Membership[],
  bound: readonly ListenerLayout[],
  stops: StopList,
): Promise<Result<void, string>> {
  await metadata.start(bound)
  if (stops.isStopping) return failure('the node was stopped during startup')
  for (const membership of memberships) {
    const joined = await membership.join(bound)
    if (!joined.ok) return joined
  }
  return success(undefined)
}

/** Formats a startup error, appending its cause unless the message already contains the error code. */
function messageOf({ message, cause }: Error): string {
  const hasCode = cause instanceof Error && 'code' in cause && message.includes(`(${String(cause.code)})`)
  return cause instanceof Error && !hasCode ? `${message}: ${cause.message}` : message
}
