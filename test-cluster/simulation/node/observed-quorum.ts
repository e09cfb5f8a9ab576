/**
 * Wraps a node's quorum components. The wrapper tells the checkers what those components store, apply and send as
 * replies.
 */
import type { KeyValueStore, KeyValueWrite } from '@kavka/kernel'
import type {
  ControllerChannel,
  ControllerReply,
  ControllerRequest,
  ControllerService,
  Entry,
  MetadataImage,
  MetadataLoader,
  QuorumStateMachine,
  RaftMessage,
  RoleState,
} from '@kavka/controller'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { SimulatedNode } from './simulated-node.ts'

/** Receives the quorum events of one node. */
export interface QuorumObserver {
  /** The node is about to send a request to a controller. */
  asking(node: SimulatedNode, request: ControllerRequest): void
  /** The node's controller received a request. Its reply is passed to the returned function. */
  asked(node: SimulatedNode, request: ControllerRequest): (reply: ControllerReply) => void
  /** The writes are durable, and the node has not acted on them yet. */
  stored(node: SimulatedNode, writes: readonly KeyValueWrite[]): void
  sending(node: SimulatedNode, message: RaftMessage): void
  committed(node: SimulatedNode, entries: readonly Entry[]): void
  snapshotLoaded(node: SimulatedNode, offset: Offset, epoch: LeaderEpoch): void
  role(node: SimulatedNode, role: RoleState): void
  /** A new image was built and is about to be applied by the broker. */
  imageAdvanced(node: SimulatedNode, image: MetadataImage): void
}

export function observedStore(node: SimulatedNode, observer: QuorumObserver): KeyValueStore {
  const { store } = node
  return {
    get: (key) => store.get(key),
    range: (from, to) => store.range(from, to),
    write: async (writes) => {
      await store.write(writes)
      observer.stored(node, writes)
    },
    close: () => store.close(),
  }
}

export function observedService(
  node: SimulatedNode,
  controller: ControllerService,
  observer: QuorumObserver,
): ControllerService {
  return {
    handle: async (request) => {
      const judge = observer.asked(node, request)
      const reply = await controller.handle(request)
      if (node.process.isAlive) judge(reply)
      return reply
    },
    sessionOpened: (brokerId, brokerEpoch) => controller.sessionOpened(brokerId, brokerEpoch),
    sessionLost: (brokerId, brokerEpoch) => controller.sessionLost(brokerId, brokerEpoch),
  }
}

const SNAPSHOT_CHUNK_BYTES = 512
const RECORDS_PER_SLICE = 3
const PAUSES_PER_SLICE = 30

/** Patches the methods in place, so that calls through any existing reference are observed. */
export function observeLoader(node: SimulatedNode, loader: MetadataLoader, observer: QuorumObserver): void {
  const { onCommitted, loadSnapshot, onRoleChange, snapshotState } = loader
  const observed: QuorumStateMachine = {
    onCommitted: (entries) => {
      observer.committed(node, entries)
      onCommitted.call(loader, entries)
      observer.imageAdvanced(node, loader.image)
    },
    *loadSnapshot(bytes, offset, epoch) {
      yield* loadSnapshot.call(loader, bytes, offset, epoch)
      observer.snapshotLoaded(node, offset, epoch)
      observer.imageAdvanced(node, loader.image)
    },
    snapshotState: () => inSmallChunks(snapshotState.call(loader)),
    onRoleChange: (role) => {
      observer.role(node, role)
      onRoleChange.call(loader, role)
    },
  }
  Object.assign(loader, observed)
}

/** Simulated snapshots are small. This makes them span several time slices, as the snapshots of large clusters do. */
function* inSmallChunks(chunks: Iterable<Uint8Array>): Generator<Uint8Array> {
  for (const chunk of chunks)
    for (let at = 0; at < chunk.length; at += SNAPSHOT_CHUNK_BYTES) yield chunk.subarray(at, at + SNAPSHOT_CHUNK_BYTES)
}

/** Stretches the load of a small snapshot to hundreds of milliseconds, so that commits and faults happen during it. */
export function slowDownLoads(loader: MetadataLoader): void {
  const { loadSnapshot } = loader
  loader.loadSnapshot = function* (bytes, offset, epoch) {
    const slices = loadSnapshot.call(loader, bytes, offset, epoch, RECORDS_PER_SLICE)
    while (slices.next().done !== true) for (let pause = 0; pause < PAUSES_PER_SLICE; pause++) yield
  }
}

/** Patches the channel in place, like `observeLoader`. */
export function observeChannel(node: SimulatedNode, channel: ControllerChannel, observer: QuorumObserver): void {
  const { request } = channel
  const observed: Pick<ControllerChannel, 'request'> = {
    request: (asked, timeoutMs) => {
      if (node.process.isAlive) observer.asking(node, asked)
      return request.call(channel, asked, timeoutMs)
    },
  }
  Object.assign(channel, observed)
}
