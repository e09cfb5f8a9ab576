/** Derives the identity of a metadata log from its content, so that the identity follows every copy of the log. */
import { LOG_ID_SETTING } from '../metadata/features/legacy-records.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { logIdIn, logIdOf } from '../metadata/log-id.ts'
import type { RecordCodec } from '../metadata/record-codec.ts'
import { imageOf } from '../metadata/snapshot.ts'
import type { Entry, LogIdentity } from '../raft/messages.ts'
import type { PersistedState } from '../raft/ready.ts'

/**
 * `later` holds the entries after `image`, which may be uncommitted. A controller proposes nothing while the ID is
 * uncommitted, so any data entry after the ID proves its commit. A restarted node thus knows its ID without a leader.
 */
export function identifyLog(image: MetadataImage, later: readonly Entry[], codec: RecordCodec): LogIdentity {
  let id = logIdOf(image)
  let proposedId: string | null = null
  let hasMetadata = image.features.size > 0
  let hasTopics = image.trash.size > 0 || image.topics.byName.keys().some(isUserTopic)
  for (const { kind, payload } of later) {
    if (id !== null && hasTopics) break
    if (kind !== 'data') continue
    id ??= proposedId
    // Only a log of an earlier release gets its ID after its topics.
    const mayHoldId: boolean = id === null && (!hasTopics || bufferOf(payload).includes(LOG_ID_SETTING.name))
    const records: ReturnType<RecordCodec['decode']> = mayHoldId || !hasTopics ? codec.decode(payload) : []
    proposedId = mayHoldId ? logIdIn(records) : null
    hasMetadata ||= proposedId === null
    hasTopics ||= records.some((record) => record.kind === 'topic' && isUserTopic(record.name))
  }
  return { id, proposedId, hasMetadata, hasTopics }
}

/** Identifies the log of a stopped node. */
export function identifyState({ snapshot, entries }: PersistedState, codec: RecordCodec): LogIdentity {
  const start = snapshot?.offset ?? 0
  const image = imageOf(snapshot === null ? [] : codec.decodeEach(snapshot.bytes), start - 1, snapshot?.epoch ?? 0)
  const later = entries.filter(({ offset }) => offset >= start)
  return identifyLog(image, later, codec)
}

/** Nodes create internal topics such as `__consumer_offsets` and `_schemas` by themselves. */
function isUserTopic(name: string): boolean {
  return !name.startsWith('_')
}

function bufferOf({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length)
}
