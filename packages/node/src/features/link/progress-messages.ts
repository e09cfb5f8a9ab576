/** Converts a broker's progress to the response of LinkProgress, and back. */
import { ErrorCode } from '@kavka/protocol'
import type {
  Encodable,
  LinkPartitionProgress,
  LinkProgress,
  LinkProgressResponse,
  LinkProgressResponsePartitionProgress as PartitionMessage,
  LinkProgressResponseSync as SyncMessage,
  LinkSync,
} from '@kavka/protocol'

const UNKNOWN = -1

export function progressResponse(progress: LinkProgress): Encodable<LinkProgressResponse> {
  const { partitions, sync } = progress
  return { ...progress, partitions: partitions.map(partitionMessage), sync: sync && syncMessage(sync) }
}

export function progressIn(response: LinkProgressResponse): LinkProgress | null {
  if (response.errorCode !== ErrorCode.NONE) return null
  const { partitions, bytesPerSecond, copiedBytes, compactionGaps, sync } = response
  return {
    partitions: partitions.map(partitionIn),
    bytesPerSecond,
    copiedBytes,
    compactionGaps,
    sync: sync && syncIn(sync),
  }
}

function partitionMessage(progress: LinkPartitionProgress): Encodable<PartitionMessage> {
  return {
    ...progress,
    sourceEndOffset: progress.sourceEndOffset ?? UNKNOWN,
    lagRecords: progress.lagRecords ?? UNKNOWN,
    lagMs: progress.lagMs ?? UNKNOWN,
    confirmedLagMs: progress.confirmedLagMs ?? UNKNOWN,
    lastFetchAgeMs: progress.lastFetchAgeMs ?? UNKNOWN,
    difference: progress.difference ?? null,
    corruption: progress.corruption ?? null,
  }
}

function partitionIn(message: PartitionMessage): LinkPartitionProgress {
  const { confirmedLagMs, isThrottledBySource, awaitsReplication, isOverSizeLimit, difference, corruption, ...fields } =
    message
  return {
    ...fields,
    sourceEndOffset: known(fields.sourceEndOffset),
    lagRecords: known(fields.lagRecords),
    lagMs: known(fields.lagMs),
    lastFetchAgeMs: known(fields.lastFetchAgeMs),
    ...(confirmedLagMs !== UNKNOWN && { confirmedLagMs }),
    ...(isThrottledBySource && { isThrottledBySource }),
    ...(awaitsReplication && { awaitsReplication }),
    ...(isOverSizeLimit && { isOverSizeLimit }),
    ...(difference !== null && { difference }),
    ...(corruption !== null && { corruption }),
  }
}

function syncMessage(sync: LinkSync): Encodable<SyncMessage> {
  return {
    ...sync,
    groupsAgeMs: sync.groupsAgeMs ?? UNKNOWN,
    problems: sync.problems.map((one) => ({ ...one, message: Buffer.from(one.message) })),
    findings: sync.findings.map((one) => ({ ...one, message: Buffer.from(one.message) })),
    verification: sync.verification.map((one) => ({ ...one, pendingOffsets: one.pendingOffsets ?? UNKNOWN })),
  }
}

/** The message has strings in place of the unions of states, subjects and codes. */
function syncIn(message: SyncMessage): LinkSync {
  return {
    ...message,
    groupsAgeMs: known(message.groupsAgeMs),
    problems: message.problems.map((one) => ({ ...one, message: one.message.toString() })),
    findings: message.findings.map((one) => ({ ...one, message: one.message.toString() })),
    verification: message.verification.map((one) => ({ ...one, pendingOffsets: known(one.pendingOffsets) })),
  } as LinkSync
}

function known(value: number): number | null {
  return value === UNKNOWN ? null : value
}
