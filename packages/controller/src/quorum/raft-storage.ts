/** Keeps the core's durable state in a KeyValueStore: one `Write` is one atomic, synced batch. */
import { isDeepStrictEqual } from 'node:util'
import { failure, pushAll, success } from '@kavka/kernel'
import type { KeyValueStore, KeyValueWrite, Result, Scheduler } from '@kavka/kernel'
import type { Offset } from '@kavka/protocol'
import type { Entry } from '../raft/messages.ts'
import { BLANK_STATE } from '../raft/raft-core.ts'
import type { PersistedState, Snapshot, Write } from '../raft/ready.ts'
import {
  SNAPSHOT_VALUE_BYTES,
  decodeEntry,
  encodeEntry,
  encodeObject,
  keys,
  sealed,
  unsealed,
} from './storage-codec.ts'
import type { Identity, SnapshotHeader } from './storage-codec.ts'

/** Each value of a snapshot is copied and checksummed. */
const SNAPSHOT_VALUES_PER_SLICE = 4

/** Why the stored state cannot be used. All of these are permanent, and the node must not join the quorum. */
export type StorageProblem =
  | { readonly kind: 'foreign' | 'other-voters'; readonly found: Identity }
  | { readonly kind: 'corrupt'; readonly key: string }

export class RaftStorage {
  readonly #store: KeyValueStore
  #identity: Identity

  private constructor(store: KeyValueStore, identity: Identity) {
    this.#store = store
    this.#identity = identity
  }

  /**
   * Claims a new store for `identity`. Rejects a store that belongs to another cluster or node, or whose static
   * voters are not all listed. The stored voters stay in effect, because a majority of a different voter set might not
   * know what they committed.
   */
  static async open(store: KeyValueStore, identity: Identity): Promise<Result<RaftStorage, StorageProblem>> {
    const existing = await RaftStorage.openExisting(store)
    if (!existing.ok) return existing
    const storage = existing.value ?? new RaftStorage(store, identity)
    const found = storage.identity
    if (found.clusterId !== identity.clusterId || found.nodeId !== identity.nodeId)
      return failure({ kind: 'foreign', found })
    const voterIds = await storage.#staticVoters(identity)
    if (!voterIds.ok) return voterIds
    const claimed = { ...identity, ...found, voterIds: voterIds.value }
    if (existing.value === null || !isDeepStrictEqual(claimed, found)) await storage.claim(claimed)
    return success(storage)
  }

  /** Opens a store under its stored identity. The value is null for a new store. */
  static async openExisting(store: KeyValueStore): Promise<Result<RaftStorage | null, StorageProblem>> {
    const value = await store.get(keys.identity)
    if (value === null) return success(null)
    const content = unsealed(keys.identity, value)
    if (content === null) return failure({ kind: 'corrupt', key: keys.identity })
    return success(new RaftStorage(store, JSON.parse(content.toString()) as Identity))
  }

  get identity(): Identity {
    return this.#identity
  }

  /** Records the cluster, node and voter set that own the store. */
  claim(identity: Identity): Promise<void> {
    this.#identity = identity
    return this.#store.write([sealed(keys.identity, encodeObject(identity))])
  }

  /** Reconciles the stored static voters with the configured ones. */
  async #staticVoters({ voterIds, nodeId }: Identity): Promise<Result<readonly number[], StorageProblem>> {
    const found = this.#identity
    // Further entries in the list are ignored, so that an attempt to grow the quorum does not lock out its voters.
    const listsAll = found.voterIds.length > 0 && found.voterIds.every((id) => voterIds.includes(id))
    if (voterIds.length === 0 || listsAll) return success(found.voterIds)
    const state = await this.load()
    if (!state.ok) return state
    const { snapshot, entries } = state.value
    if (snapshot?.voters !== undefined || entries.some(({ kind }) => kind === 'voters')) return success(found.voterIds)
    // A node that joined through bootstrap servers may take the list, unless that makes it a voter.
    const isBlank = snapshot === null && entries.length === 0
    if (found.voterIds.length === 0 && (isBlank || !voterIds.includes(nodeId))) return success(voterIds)
    return failure({ kind: 'other-voters', found })
  }

  async load(): Promise<Result<PersistedState, StorageProblem>> {
    const hardState = await this.#read(keys.hardState, BLANK_STATE.hardState)
    if (!hardState.ok) return hardState
    const logStart = await this.#read(keys.logStart, BLANK_STATE.logStart)
    if (!logStart.ok) return logStart
    const snapshot = await this.#loadSnapshot()
    if (!snapshot.ok) return snapshot
    const entries = await this.#loadEntries(logStart.value.offset)
    if (!entries.ok) return entries
    return success({
      hardState: hardState.value,
      logStart: logStart.value,
      snapshot: snapshot.value,
      entries: entries.value,
    })
  }

  /**
   * The write is durable when the promise resolves. After a failure the state on disk is unknown, and the node must
   * stop. With a scheduler, a large snapshot is prepared in time slices. It is still stored in one batch.
   */
  write(write: Write, scheduler?: Scheduler): Promise<void> {
    const isLarge = (write.snapshot?.bytes.length ?? 0) > SNAPSHOT_VALUES_PER_SLICE * SNAPSHOT_VALUE_BYTES
    return isLarge && scheduler ? this.#writeInSlices(write, scheduler) : this.#store.write(this.#writesOf(write))
  }

  async #writeInSlices(write: Write, scheduler: Scheduler): Promise<void> {
    const ofSnapshot: KeyValueWrite[] = []
    for (const value of snapshotWrites(write.snapshot)) {
      if (ofSnapshot.push(value) % SNAPSHOT_VALUES_PER_SLICE === 0)
        await new Promise<void>((resolve) => scheduler.soon(resolve))
    }
    await this.#store.write(this.#writesOf(write, ofSnapshot))
  }

  /** Atomically replaces everything but the identity. */
  replace(state: PersistedState): Promise<void> {
    return this.#store.write([
      { kind: 'delete-range', from: keys.snapshot, to: keys.snapshotPiecesEnd },
      ...this.#writesOf({ ...state, id: 0, truncateTo: state.logStart.offset }),
    ])
  }

  #writesOf(write: Write, ofSnapshot: Iterable<KeyValueWrite> = snapshotWrites(write.snapshot)): KeyValueWrite[] {
    const writes: KeyValueWrite[] = []
    if (write.hardState !== null) writes.push(sealed(keys.hardState, encodeObject(write.hardState)))
    pushAll(writes, ofSnapshot)
    if (write.snapshot?.voters !== undefined) {
      // A version without a dynamic quorum would ignore the voters of the snapshot. This makes it reject the store.
      this.#identity = { ...this.#identity, voterIds: [] }
      writes.push(sealed(keys.identity, encodeObject(this.#identity)))
    }
    if (write.logStart !== null) {
      writes.push({ kind: 'delete-range', from: keys.entry(0), to: keys.entry(write.logStart.offset) })
      writes.push(sealed(keys.logStart, encodeObject(write.logStart)))
    }
    if (write.truncateTo !== null) {
      writes.push({ kind: 'delete-range', from: keys.entry(write.truncateTo), to: keys.entriesEnd })
    }
    for (const entry of write.entries) writes.push(sealed(keys.entry(entry.offset), encodeEntry(entry)))
    return writes
  }

  async #read<T>(key: string, fallback: T): Promise<Result<T, StorageProblem>> {
    const value = await this.#store.get(key)
    if (value === null) return success(fallback)
    const content = unsealed(key, value)
    return content === null ? failure({ kind: 'corrupt', key }) : success(JSON.parse(content.toString()) as T)
  }

  async #loadSnapshot(): Promise<Result<Snapshot | null, StorageProblem>> {
    const header = await this.#read<SnapshotHeader | null>(keys.snapshot, null)
    if (!header.ok) return header
    if (header.value === null) return success(null)
    const { offset, epoch, totalBytes, voters } = header.value
    const pieces: Buffer[] = []
    for (const [key, value] of await this.#store.range(keys.snapshotPiece(0), keys.snapshotPiecesEnd)) {
      const piece = unsealed(key, value)
      if (piece === null) return failure({ kind: 'corrupt', key })
      pieces.push(piece)
    }
    const bytes = Buffer.concat(pieces)
    if (bytes.length !== totalBytes) return failure({ kind: 'corrupt', key: keys.snapshot })
    return success({ offset, epoch, bytes, ...(voters && { voters }) })
  }

  async #loadEntries(start: Offset): Promise<Result<readonly Entry[], StorageProblem>> {
    const entries: Entry[] = []
    for (const [key, value] of await this.#store.range(keys.entry(0), keys.entriesEnd)) {
      const content = unsealed(key, value)
      const offset = start + entries.length
      const entry = content === null || key !== keys.entry(offset) ? null : decodeEntry(offset, content)
      if (entry === null) return failure({ kind: 'corrupt', key })
      entries.push(entry)
    }
    return success(entries)
  }
}

function* snapshotWrites(snapshot: Snapshot | null): Generator<KeyValueWrite> {
  if (snapshot === null) return
  const { offset, epoch, bytes, voters } = snapshot
  yield { kind: 'delete-range', from: keys.snapshotPiece(0), to: keys.snapshotPiecesEnd }
  yield sealed(keys.snapshot, encodeObject({ offset, epoch, totalBytes: bytes.length, ...(voters && { voters }) }))
  for (let at = 0; at < bytes.length; at += SNAPSHOT_VALUE_BYTES) {
    const piece = bytes.subarray(at, at + SNAPSHOT_VALUE_BYTES)
    yield sealed(keys.snapshotPiece(at / SNAPSHOT_VALUE_BYTES), piece)
  }
}
