/** Assembles a node's metadata quorum voter or observer and, with the controller role, its controller. */
import { makeDirectoryDurably, Signal } from '@kavka/kernel'
import type { HeapBudget, KeyValueStore, ListenerLayout, Logger, QuorumFile } from '@kavka/kernel'
import { nodeId as brandedNodeId } from '@kavka/protocol'
import type { LostQuorum, NodeId, Uuid } from '@kavka/protocol'
import {
  corruptLogAdvice,
  FailoverChannel,
  joiningError,
  MetadataLoader,
  QuorumController,
  QuorumDriver,
  SecondLogError,
  SilentHostDetector,
  VoterMembership,
} from '@kavka/controller'
import type {
  AuditTrail,
  ClusterClock,
  ControllerChannel,
  LivenessProbe,
  QuorumDriverOptions,
  QuorumState,
  QuorumTraffic,
  RoleState,
  VoterAddresses,
  VoterDirectory,
  VoterEndpoint,
  VoterLease,
  VotersRecord,
} from '@kavka/controller'
import { protobufRecordCodec } from '@kavka/transport'
import type { NodeAddress } from '@kavka/transport'
import { CorruptStoreError, logManagerDefaults, noteOwner, openWithReserve, readOwner } from '@kavka/storage'
import type { DiskAccountants } from '@kavka/storage'
import type { DiskMeter } from '../vitals/disk-meter.ts'
import type { ControllerTransport, NodeTransport, QuorumTransport } from '../world/node-transport.ts'
import type { World } from '../world/world.ts'
import { ControllerChoice } from './controller-choice.ts'
import { handOver } from './controller-hand-over.ts'
import { logIdNoter, setAsideCorruptLog } from './corrupt-metadata.ts'
import { keptLogsIn } from './kept-metadata-logs.ts'
import { readFirstUsers } from './first-users.ts'
import { metadataCounter } from './metadata-counter.ts'
import { holdsMetadata, METADATA_FOLDER, missingMetadataError, noteSecondLog } from './metadata-directory.ts'
import type { NodeSettings, PartDependencies } from './node-settings.ts'
import { aclSpellingCheck } from './principal-spelling.ts'
import { voterAddressesOf } from './voter-addresses.ts'
import { VoterContacts } from './voter-contacts.ts'
import { initialRecordOf, noteJoined, ownEndpointsOf } from './voters.ts'

/** Covers the difference between the startup times of nodes that are started together. */
const CREATION_WAIT_MS = 3_000

export interface MetadataSide {
  readonly loader: MetadataLoader
  /** Notified for each image that the loader publishes. */
  readonly imageChanges: Signal
  readonly quorum: QuorumDriver
  /** Null without the controller role. */
  readonly controller: QuorumController | null
  /** The channel to the active controller. */
  readonly channel: ControllerChannel
  readonly voterLease: VoterLease
  readonly clock: Pick<ClusterClock, 'offsetMs' | 'isConfirmed' | 'pauses'>
  /** Joins the quorum. Messages received earlier are ignored. */
  start(bound: readonly ListenerLayout[]): Promise<void>
  /** See VoterMembership. */
  isJoiningQuorum(): boolean
  /** Whether this node had no metadata log when it started. */
  readonly isNew: boolean
  lostQuorum(): LostQuorum | null
  quorumState(): QuorumState
  quorumTraffic(): QuorumTraffic
  /** If this is the active controller, completes its pending requests and hands over leadership. */
  handOver(): Promise<void>
  stop(): Promise<void>
}

interface MetadataSideSettings extends NodeSettings {
  /** `member`: the node has partitions, so it must have had a metadata log. */
  readonly past: 'new' | 'member'
  readonly quorumFile: QuorumFile | null
}

interface MetadataSideDependencies
  extends PartDependencies, Pick<World, 'fs' | 'openStore' | 'random' | 'controllerRandom'> {
  readonly logger: Logger
  readonly voters: VoterDirectory<NodeAddress>
  readonly transport: NodeTransport
  readonly clusterClock: ClusterClock
  readonly audit: AuditTrail
  readonly disks: DiskMeter
  readonly accountants: DiskAccountants
  readonly heapBudget: HeapBudget
  readonly incarnation: { readonly id: Uuid; readonly brokerEpoch: number }
  /** Reports a fatal error. */
  readonly fail: (cause: Error) => void
}

export async function createMetadataSide(
  settings: MetadataSideSettings,
  deps: MetadataSideDependencies,
): Promise<MetadataSide> {
  const { scheduler, loggers, transport } = deps
  const { store, isNew } = await openStore(settings, deps)
  const loaderLog = loggers.get('org.apache.kafka.image.loader.MetadataLoader')
  const roleChanges = new Signal()
  const onRoleChange = (role: RoleState): void => {
    choice.roleChanged(role)
    peers.setLeader(role.leaderId)
    detector.setEpoch(role.epoch)
    roleChanges.notify()
  }
  const loader = new MetadataLoader({ codec: protobufRecordCodec, scheduler, log: loaderLog, onRoleChange })
  deps.heapBudget.track('metadata', metadataCounter(loader, idOf(settings)))
  const imageChanges = new Signal()
  loader.addPublisher({ publish: () => imageChanges.notify() })
  loader.addPublisher({ publish: aclSpellingCheck(settings, deps) })
  const { peers, quorum, contacts } = createQuorum(settings, deps, { store, loader, detector: () => detector })
  let endpoints: readonly VoterEndpoint[] = []
  const addresses = voterAddressesOf(settings, { ...deps, ownEndpoints: () => endpoints })
  const controller = createController(settings, deps, { loader, probe: transport.probe, quorum, addresses })
  const remote: ControllerTransport = transport.controllerChannel(controller)
  const channel = new FailoverChannel(remote)
  const choice = new ControllerChoice(settings.config, { ...deps, channels: [remote, channel] })
  const detector: SilentHostDetector = createDetector(settings, deps, { peers, quorum, controller, loader })
  const { clusterId, config } = settings
  const membership = new VoterMembership(
    { nodeId: idOf(settings), clusterId, joinsAutomatically: config.controllerQuorumAutoJoinEnable },
    { ...deps, quorum, channel, log: loggers.get('org.apache.kafka.raft.KafkaRaftClient') },
  )
  imageChanges.subscribe(joinedNoter(settings, quorum, deps))
  imageChanges.subscribe(upgradeCheck(idOf(settings), { loader, quorum }, deps))
  imageChanges.subscribe(logIdNoter(settings, deps))
  return {
    loader,
    imageChanges,
    quorum,
    controller,
    channel,
    voterLease: detector.lease,
    clock: deps.clusterClock,
    isJoiningQuorum: () => membership.isJoining,
    isNew,
    lostQuorum: () => contacts.lostQuorum(quorum.role.leaderId, deps.voters.set.ids),
    quorumState: () => quorum.state,
    quorumTraffic: () => peers.traffic,
    start: async (bound) => {
      endpoints = ownEndpointsOf(settings, bound)
      await quorum.start()
      const owner = { clusterId, nodeId: idOf(settings), directoryId: quorum.directoryId }
      noteOwner(deps.fs, settings.layout.metadataDirectory, owner, deps.logger)
      peers.start()
      detector.start()
      membership.start(endpoints)
    },
    handOver: () => handOver(controller, quorum, { scheduler, roleChanges }),
    stop: async () => {
      membership.stop()
      detector.stop()
      await quorum.stop()
      choice.cancel()
      controller?.stop()
      peers.stop()
      remote.close()
      await store.close()
    },
  }
}

/** Returns a function that stops the node if it has just registered in a cluster in which an outdated node runs. */
function upgradeCheck(
  id: NodeId,
  { loader, quorum }: Pick<MetadataSide, 'loader' | 'quorum'>,
  { incarnation, voters, fail }: MetadataSideDependencies,
): () => void {
  let isChecked = false
  return () => {
    const { image } = loader
    const { leaderId } = quorum.role
    if (isChecked || leaderId === null) return
    isChecked = [image.brokers.get(id), image.controllers.get(id)].some((own) => own?.incarnationId === incarnation.id)
    const error = isChecked && leaderId !== id ? joiningError(image, leaderId, voters.set.ids) : null
    if (error !== null) fail(new Error(error))
  }
}

/** Returns a function that records each newly committed voter set in the metadata directory. */
function joinedNoter(settings: NodeSettings, quorum: QuorumDriver, { fs }: Pick<World, 'fs'>): () => void {
  let noted: VotersRecord | null = null
  return () => {
    const record = quorum.committedVoters
    if (record === null || record === noted) return
    noted = record
    noteJoined(settings, record, fs)
  }
}

/**
 * A node that has lost its log may contradict its earlier votes and acknowledgments. Raft tolerates this only for a
 * minority of the voters.
 */
async function openStore(
  settings: MetadataSideSettings,
  deps: MetadataSideDependencies,
): Promise<{ readonly store: KeyValueStore; readonly isNew: boolean }> {
  const directory = `${settings.layout.metadataDirectory}/${METADATA_FOLDER}`
  const refusal = missingMetadataError(settings, deps)
  if (refusal !== null) throw new Error(refusal)
  const open = async () => {
    const isNew = !holdsMetadata(settings.layout.metadataDirectory, deps.fs)
    makeDirectoryDurably(deps.fs, directory)
    const unitBytes = settings.journal?.fileBytes ?? logManagerDefaults.journal.fileBytes
    const ports = { ...deps, open: () => deps.openStore(directory) }
    return { store: await openWithReserve(settings.layout.metadataDirectory, { unitBytes }, ports), isNew }
  }
  const advice = corruptLogAdvice(directory, idOf(settings), deps.voters.set.ids)
  try {
    return await open()
  } catch (error) {
    if (!(error instanceof CorruptStoreError)) throw error
    if (await setAsideCorruptLog(settings, error.message, deps)) return open()
    throw new Error(`the metadata log cannot be used (${advice})`, { cause: error })
  }
}

/** Creates the quorum driver and its peer streams, which depend on each other. */
function createQuorum(
  settings: MetadataSideSettings,
  { scheduler, random, logger, transport, voters, fail, fs, incarnation }: MetadataSideDependencies,
  parts: {
    readonly store: KeyValueStore
    readonly loader: MetadataLoader
    readonly detector: () => SilentHostDetector
  },
): { readonly peers: QuorumTransport; readonly quorum: QuorumDriver; readonly contacts: VoterContacts } {
  const { store, loader, detector } = parts
  const { controllerQuorumFetchTimeoutMs: fetchMs, controllerQuorumElectionTimeoutMs: electionMs } = settings.config
  const contacts = new VoterContacts(idOf(settings), fetchMs + electionMs, scheduler)
  const peers: QuorumTransport = transport.quorumPeers({
    receive: (message) => {
      if (voters.set.has(message.from)) contacts.receivedFrom(message.from)
      quorum.receive(message)
    },
    peerReachable: (peer) => {
      detector().compareClocks()
      quorum.peerReachable(peer)
    },
    receiveLiveness: (from, message) => detector().receive(from, message),
    peerUnreachable: (peer) => {
      detector().lease.voterDown(peer)
      quorum.peerUnreachable(peer)
    },
  })
  const onFatal = (cause: unknown): void => {
    fail(asError(cause))
    if (cause instanceof SecondLogError) noteSecondLog(settings.layout, cause.message, fs)
  }
  // A stored log keeps its own directory ID. A member that has lost only its log has forgotten its votes, so it needs a
  // new ID. The ID of the incarnation is random.
  const owner = settings.quorumFile?.kind === 'joined' ? null : readOwner(fs, settings.layout.metadataDirectory)
  const directoryId = owner?.directoryId ?? incarnation.id
  // A kept log proves that the cluster exists, also on a node without partitions.
  const past = keptLogsIn(settings.layout.metadataDirectory, fs).length > 0 ? 'member' : settings.past
  const quorum: QuorumDriver = new QuorumDriver(
    { ...raftOptions({ ...settings, past }), voters, directoryId },
    { store, stateMachine: loader, peers, scheduler, random, logger, onFatal },
  )
  return { peers, quorum, contacts }
}

/** Returns null without the controller role. */
function createController(
  settings: NodeSettings,
  {
    scheduler,
    random,
    controllerRandom = random,
    loggers,
    audit,
    fs,
    clusterClock,
    heapBudget,
    fail,
  }: MetadataSideDependencies,
  parts: {
    readonly quorum: QuorumDriver
    readonly loader: MetadataLoader
    readonly probe: LivenessProbe
    readonly addresses: VoterAddresses
  },
): QuorumController | null {
  const { config, layout, clusterId } = settings
  if (!layout.isController) return null
  const isMinIsrUnset = !settings.explicit.has('min.insync.replicas')
  const metadataBytesMax = heapBudget.limitOf('metadata')
  const own = {
    clusterId,
    nodeId: idOf(settings),
    config,
    isMinIsrUnset,
    metadataBytesMax,
    firstUsers: readFirstUsers(layout, fs),
  }
  const log = loggers.get('org.apache.kafka.controller.QuorumController')
  return new QuorumController(own, {
    ...parts,
    codec: protobufRecordCodec,
    scheduler,
    calendar: clusterClock.corrected(scheduler),
    random: controllerRandom,
    log,
    audit,
    fail,
  })
}

function createDetector(
  settings: NodeSettings,
  { scheduler, random, voters, loggers, transport, incarnation, clusterClock }: MetadataSideDependencies,
  { loader, ...parts }: Pick<MetadataSide, 'loader' | 'quorum' | 'controller'> & { readonly peers: QuorumTransport },
): SilentHostDetector {
  return new SilentHostDetector(
    { nodeId: idOf(settings), config: settings.config },
    {
      ...parts,
      scheduler,
      clock: clusterClock,
      random,
      voters,
      log: loggers.get('org.apache.kafka.raft.KafkaRaftClient'),
      probe: transport.hostProbe,
      image: () => loader.image,
      brokerEpoch: () => incarnation.brokerEpoch,
    },
  )
}

function idOf({ config }: NodeSettings): NodeId {
  return brandedNodeId(config.nodeId)
}

function raftOptions({
  config,
  layout,
  clusterId,
  past,
  quorum,
  quorumFile,
  explicit,
}: MetadataSideSettings): Omit<QuorumDriverOptions, 'voters'> {
  return {
    nodeId: brandedNodeId(config.nodeId),
    clusterId,
    isController: layout.isController,
    initialRecord: initialRecordOf(layout, quorumFile),
    past: config.kavkaClusterCreationEnable ? past : 'member',
    creationWaitMs: explicit.has('kavka.cluster.creation.enable') ? 0 : CREATION_WAIT_MS,
    electionTimeoutMs: config.controllerQuorumElectionTimeoutMs,
    electionBackoffMsMax: config.controllerQuorumElectionBackoffMaxMs,
    fetchTimeoutMs: config.controllerQuorumFetchTimeoutMs,
    fetchBytesMax: config.controllerQuorumFetchMaxBytes,
    snapshotPieceBytesMax: config.controllerQuorumFetchSnapshotMaxBytes,
    snapshotAfterBytes: config.metadataLogMaxRecordBytesBetweenSnapshots,
    snapshotAfterMs: config.metadataLogMaxSnapshotIntervalMs,
    ...quorum,
  }
}

function asError(cause: unknown): Error {
  return cause instanceof Error ? cause : new Error(String(cause))
}
