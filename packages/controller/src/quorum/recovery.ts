/** Offline recovery of a quorum that has lost its majority for good: a surviving log becomes the only voter. */
import { assertPresent, success } from '@kavka/kernel'
import type { KeyValueStore, Result } from '@kavka/kernel'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { MetadataDelta } from '../metadata/delta.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { RecordCodec } from '../metadata/record-codec.ts'
import type { MetadataRecord } from '../metadata/records.ts'
import { imageOf } from '../metadata/snapshot.ts'
import { distrustAllReplicas } from '../metadata/unclean-recovery/stale-metadata.ts'
import type { PersistedState } from '../raft/ready.ts'
import { decodeVotersRecord, encodeVotersRecord } from '../raft/voters-record.ts'
import type { Voter, VotersRecord } from '../raft/voters-record.ts'
import { RaftStorage } from './raft-storage.ts'
import { PRODUCER_ID_GAP, producerIdsFrom } from '../metadata/producer-ids/allocate-producer-ids.ts'
import type { StorageProblem } from './raft-storage.ts'
import type { Identity } from './storage-codec.ts'

/** Other survivors may have entered later epochs without a leader. The recovered log must be newer than all of them. */
const EPOCH_GAP = 1_000
/** Keeps each entry far below the size limit. */
const RECORDS_PER_ENTRY = 2_000

/** The metadata log of a stopped node. */
export interface StoredLog {
  readonly storage: RaftStorage
  readonly identity: Identity
  readonly state: PersistedState
  /** Of two logs, the one with the higher `lastEpoch`, and then the higher `endOffset`, is more recent. */
  readonly lastEpoch: LeaderEpoch
  readonly endOffset: Offset
  readonly record: VotersRecord | null
  readonly voterIds: readonly number[]
}

/** The value is null if the store is empty. */
export async function openStoredLog(store: KeyValueStore): Promise<Result<StoredLog | null, StorageProblem>> {
  const opened = await RaftStorage.openExisting(store)
  if (!opened.ok) return opened
  const storage = opened.value
  if (storage === null) return success(null)
  const loaded = await storage.load()
  if (!loaded.ok) return loaded
  const state = loaded.value
  const { entries, logStart, snapshot } = state
  const latest = entries.findLast(({ kind }) => kind === 'voters')
  const record =
    latest === undefined
      ? (snapshot?.voters ?? null)
      : assertPresent(decodeVotersRecord(latest.payload), 'an invalid voters entry')
  return success({
    storage,
    identity: storage.identity,
    state,
    lastEpoch: entries.at(-1)?.epoch ?? logStart.previousEpoch,
    endOffset: (logStart.offset + entries.length) as Offset,
    record,
    voterIds: record?.voters.map(({ id }) => id) ?? storage.identity.voterIds,
  })
}

/**
 * Replaces the log of `own` with that of `source`, which may be the same, and appends an entry that makes `voter` the
 * only voter. Further entries take all partitions offline, because their ISRs may be stale. The write is atomic.
 * Returns the new epoch.
 */
export async function recoverQuorum(
  own: StoredLog,
  source: StoredLog,
  voter: Voter,
  codec: RecordCodec,
): Promise<LeaderEpoch> {
  const epoch = (Math.max(own.state.hardState.epoch, source.state.hardState.epoch) + EPOCH_GAP) as LeaderEpoch
  const payload = encodeVotersRecord({ voters: [voter], removed: source.record?.removed ?? [] })
  const entry = { offset: source.endOffset, epoch, kind: 'voters', payload } as const
  const { snapshot, logStart, entries } = source.state
  const changes = recoveryRecords(imageIn(source, codec))
  const parts = Array.from({ length: Math.ceil(changes.length / RECORDS_PER_ENTRY) }, (_, index) =>
    changes.slice(index * RECORDS_PER_ENTRY, (index + 1) * RECORDS_PER_ENTRY),
  )
  const distrust = parts.map((records, index) => {
    return {
      offset: (entry.offset + 1 + index) as Offset,
      epoch,
      kind: 'data',
      payload: codec.encode(records),
    } as const
  })
  await own.storage.claim({ ...own.identity, ...(voter.directoryId && { directoryId: voter.directoryId }) })
  await own.storage.replace({
    hardState: { epoch, votedFor: voter.id, leaderId: null },
    snapshot,
    logStart,
    entries: [...entries, entry, ...distrust],
  })
  return epoch
}

export function recoveryRecords(image: MetadataImage): MetadataRecord[] {
  if (image.topics.byId.size === 0) return []
  const nextProducerId = image.nextProducerId + PRODUCER_ID_GAP
  return [producerIdsFrom(nextProducerId), ...distrustAllReplicas(image)]
}

function imageIn({ state: { snapshot, entries }, endOffset, lastEpoch }: StoredLog, codec: RecordCodec): MetadataImage {
  const replayFrom = snapshot?.offset ?? 0
  const delta = new MetadataDelta(imageOf(snapshot === null ? [] : codec.decodeEach(snapshot.bytes), replayFrom - 1, 0))
  for (const { kind, offset, payload } of entries) {
    if (kind === 'data' && offset >= replayFrom)
      for (const record of codec.decode(payload)) delta.replay(record, offset)
  }
  return delta.finish(endOffset - 1, lastEpoch).image
}
