import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { nodeRequest } from '@kavka/controller'
import { ApiKey, ErrorCode, errorName, ZERO_UUID } from '@kavka/protocol'
import type {
  ApiMessages,
  BackupStepRequest,
  BackupStepResponse,
  NodeId,
  TopicPartition,
  UpdateBackupRequest,
  UpdateBackupResponse,
  UpdateRestoreRequest,
} from '@kavka/protocol'
import type { ReplicaManager } from '@kavka/replication'
import type { Tiering, TieringContext } from '@kavka/tiering'

/** The parts of a broker that the backup and the restores use. */
export interface BackupContext extends TieringContext {
  readonly replicas: Pick<ReplicaManager, 'partition' | 'partitions' | 'watch'>
  /** The `CommitGate` of this broker's transaction coordinator. */
  readonly commits: {
    readonly undelivered: readonly TopicPartition[]
    drained(timeoutMs: number, isSkipped: (partition: TopicPartition) => boolean): Promise<boolean>
    hold(durationMsMax: number): () => boolean
    delayAcknowledgments(): void
  }
  readonly isTransactionLogLoaded: (partition: number) => boolean
  readonly tiers: Pick<Tiering, 'requestAudits' | 'isAuditing'>
  /** Resolves with null if no response arrives. */
  readonly sendStep: (brokerId: NodeId, request: BackupStepRequest) => Promise<BackupStepResponse | null>
}

export interface Problem {
  readonly message: string
  /** Absent for errors of the bucket. */
  readonly errorCode?: number
}

export type Work<T = void> = Promise<Result<T, Problem>>

export const DONE = success(undefined)

const REQUEST_TIMEOUT_MS = 10_000

export function problem(message: string, errorCode: number = ErrorCode.INVALID_REQUEST): Result<never, Problem> {
  return failure({ message, errorCode })
}

/**
 * Succeeds when this broker's metadata shows the result. After REQUEST_TIMED_OUT, the request may still take effect.
 */
export async function askController<Name extends 'UpdateBackup' | 'StartRestore' | 'UpdateRestore'>(
  context: BackupContext,
  api: Name,
  body: ApiMessages[Name]['request'],
): Work {
  const request = nodeRequest(context.nodeId, { apiKey: ApiKey[api], apiVersion: 0, body })
  const reply = await context.controller.request(request, REQUEST_TIMEOUT_MS)
  if (reply.kind !== 'answered') return problem('The active controller did not respond', ErrorCode.REQUEST_TIMED_OUT)
  const { errorCode, errorMessage, metadataOffset } = reply.body as UpdateBackupResponse
  if (errorCode === ErrorCode.NONE) return replayedTo(context, metadataOffset)
  return problem(errorMessage ?? `The active controller returned ${errorName(errorCode)}`, errorCode)
}

export function updateBackup(context: BackupContext, change: Partial<UpdateBackupRequest> & { action: string }): Work {
  const unused = {
    backupId: ZERO_UUID,
    sequence: 0,
    attempt: '',
    timeMs: 0,
    isComplete: false,
    topics: 0,
    sizeBytes: 0,
    stale: null,
  }
  return askController(context, 'UpdateBackup', { ...unused, ...change, brokerId: context.nodeId })
}

export function updateRestore(
  context: BackupContext,
  change: Partial<UpdateRestoreRequest> & { action: string },
): Work {
  const unused = { restoreId: ZERO_UUID, topicId: ZERO_UUID, partition: 0, leaderEpoch: -1, nextOffset: 0, losses: [] }
  return askController(context, 'UpdateRestore', {
    ...unused,
    ...change,
    timeMs: Math.floor(context.calendar.wallMs()),
  })
}

export async function replayedTo({ changes, stopped, image, scheduler, nodeId }: BackupContext, offset: number): Work {
  await changes.until(() => image().offset >= offset || stopped.count > 0, scheduler, REQUEST_TIMEOUT_MS)
  return image().offset >= offset ? DONE : problem(`Broker ${nodeId} has stale metadata`, ErrorCode.REQUEST_TIMED_OUT)
}

/** Returns the first failure. */
export async function allDone(works: readonly Work<unknown>[]): Work {
  for (const result of await Promise.all(works)) if (!result.ok) return result
  return DONE
}
