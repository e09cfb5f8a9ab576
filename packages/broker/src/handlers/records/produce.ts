/**
 * Produce 3–13: appends one batch per partition and reports errors per partition. With acks=0 there is no response, and
 * any error closes the connection.
 * v7 adds zstd (KIP-110), v8 record errors (KIP-467), v10 the current leader in error responses (KIP-951) and v11
 * TRANSACTION_ABORTABLE. v12 adds partitions to the transaction implicitly (KIP-890). v13 uses topic IDs (KIP-516).
 */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { ProduceRequest, ProduceResponse } from '@kavka/protocol'
import type { AppendEntry } from '@kavka/replication'
import type { ApiHandler } from '../handler.ts'
import type { BrokerServices } from '../services.ts'
import { isUnknown } from '../unknown-topics.ts'
import { appendBatches, checkRecordsEarly } from './checked-append.ts'
import type { BatchRejection } from './client-batch.ts'
import type { Stage } from './produce-gate.ts'
import { countAttempts, countFailure } from './produce-meters.ts'
import { checkPartitions } from './produce-partitions.ts'
import { respond } from './produce-response.ts'
import { ProduceState } from './produce-state.ts'
import type { ProducePermission } from './produce-state.ts'

const STAGES: readonly Stage<ProduceState>[] = [
  checkPartitions,
  catchUpIfAllUnknown, // may wait for metadata
  countAttempts,
  validateSchemas, // may wait for the schema registry, a thread or a time slice
  appendBatches, // may wait for a thread to check a large compressed batch
]

export const produceHandler: ApiHandler<ProduceRequest, ProduceResponse, BrokerServices, ProducePermission> = {
  apiKey: ApiKey.Produce,
  versions: [3, 13],
  handle(request, context, services, may) {
    const produce = new ProduceState(request, context, services, may)
    const errorCode = requestError(produce)
    if (errorCode !== ErrorCode.NONE) {
      produce.rejectAll(errorCode)
      return respond(produce)
    }
    const { produceGate } = services
    if (produceGate.isClosed(context.connectionId)) workAhead(produce)
    const passing = produceGate.pass(context.connectionId, produce, STAGES)
    return passing === null ? respond(produce) : passing.then(() => respond(produce))
  },
}

function requestError({ request: { acks, transactionalId }, may }: ProduceState): number {
  if (acks !== -1 && acks !== 0 && acks !== 1) return ErrorCode.INVALID_REQUIRED_ACKS
  if (transactionalId === null || may('Write TransactionalId', transactionalId)) return ErrorCode.NONE
  return ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
}

/**
 * Lets threads check the batches of a request that waits at the gate. A request with an unknown partition is not
 * checked yet, because an earlier request may be fetching the metadata that it lacks.
 */
function workAhead(produce: ProduceState): void {
  const areAllKnown = produce.request.topicData.every((topic) => {
    const partitions = produce.find(topic)?.partitions.length ?? 0
    return topic.partitionData.every(({ index }) => index < partitions)
  })
  if (!areAllKnown) return
  checkPartitions(produce)
  checkRecordsEarly(produce, 0)
}

/**
 * A request waits for metadata only if all of its partitions are unknown, for two reasons. Known partitions must not be
 * delayed. The timing of an authorization error must not reveal whether a topic exists.
 */
function catchUpIfAllUnknown(produce: ProduceState): Promise<void> | void {
  if (areAllUnknown(produce)) return checkWithFreshMetadata(produce)
}

async function checkWithFreshMetadata(produce: ProduceState): Promise<void> {
  const standing = await produce.services.metadata.catchUp()
  produce.rejections = []
  checkPartitions(produce)
  // Stale metadata does not prove that a topic is missing, so the client gets an error that it retries.
  if (standing !== 'current' && areAllUnknown(produce)) produce.rejectAll(ErrorCode.NOT_LEADER_OR_FOLLOWER)
}

function areAllUnknown({ entries, rejections }: ProduceState): boolean {
  return entries.length === 0 && rejections.length > 0 && rejections.every((one) => isUnknown(one?.errorCode))
}

function validateSchemas(produce: ProduceState): Promise<void> | void {
  if (produce.unvalidated === null) return
  const invalid = new Set<AppendEntry>()
  const pending: Promise<void>[] = []
  for (const { entry, rules, at } of produce.unvalidated) {
    const apply = (rejection: BatchRejection | null): void => {
      if (rejection === null) return
      produce.rejections[at] = rejection
      invalid.add(entry)
      countFailure(produce.services.topicMeters, entry, rejection.errorCode)
    }
    const verdict = produce.services.schemaValidation.check({ ...entry, rules })
    if (verdict instanceof Promise) pending.push(verdict.then(apply))
    else apply(verdict)
  }
  const remove = (): void => void (produce.entries = produce.entries.filter((entry) => !invalid.has(entry)))
  return pending.length > 0 ? Promise.all(pending).then(remove) : remove()
}
