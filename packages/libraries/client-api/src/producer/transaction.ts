/** One transaction of a producer, from its beginning until it is committed or aborted. */
import { BrokerError, NON_MEMBER } from '@kavka/client'
import type { GroupMetadata, OffsetToCommit, Producer as CoreProducer } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { abortable } from '../base/abortable.ts'
import { invalid, offsetOf } from '../base/arguments.ts'
import { handlerScopes, throwIfHandlerExpired } from '../consumer/handler-scope.ts'
import { protocolError, translateError } from '../errors/translate-error.ts'
import type { Offsets, Transaction, TransactionOffsets } from '../types/producer.ts'
import { describeValue, integerOf } from './messages.ts'
import type { SendRules } from './sending.ts'
import { senderOf } from './sending.ts'

interface TransactionDeps {
  readonly rules: SendRules
  /** Throws if the producer is not connected. */
  readonly checkConnected: () => void
  /** Called once. `isClean` is false if the abort failed, so that the coordinator may still have the transaction. */
  readonly onEnd: (isClean: boolean) => void
}

/** After a failed commit, the transaction accepts only another commit or an abort. */
type State = 'open' | 'ending' | 'commit-failed' | 'ended'

export function beginTransaction(core: CoreProducer, deps: TransactionDeps): Transaction {
  core.beginTransaction()
  let state: State = 'open'
  /** Resolves when the offset commits, and the commit or abort, have succeeded or failed. */
  let settled: Promise<unknown> = Promise.resolve()
  /** Tell the consumers' handlers which offsets the commit includes. */
  const onCommit: (() => void)[] = []

  function check(...allowed: readonly State[]): void {
    if (allowed.includes(state)) return
    if (state === 'commit-failed') throw invalid('The commit of the transaction failed: call abort()')
    throw invalid('Cannot continue to use transaction once ended')
  }

  function track(operation: Promise<void>): Promise<void> {
    settled = Promise.allSettled([settled, operation]).then(() => {})
    return operation.catch((error: unknown) => Promise.reject(transactionError(error)))
  }

  async function end(isCommitted: boolean): Promise<void> {
    try {
      await settled
      await (isCommitted ? core.commitTransaction() : core.abortTransaction())
    } catch (error) {
      state = isCommitted ? 'commit-failed' : 'ended'
      if (!isCommitted) deps.onEnd(false)
      throw error
    }
    state = 'ended'
    if (isCommitted) for (const notify of onCommit) notify()
    deps.onEnd(true)
  }

  const ender = (isCommitted: boolean) => async (): Promise<void> => {
    check('open', 'commit-failed')
    state = 'ending'
    await track(end(isCommitted))
  }
  const isActive = (): boolean => state === 'open' || state === 'commit-failed'
  const openCore = (): CoreProducer => {
    check('open')
    deps.checkConnected()
    return core
  }
  return {
    ...senderOf({ ...deps.rules, isIdempotent: true, core: openCore }),
    sendOffsets: async (options) => {
      check('open')
      deps.rules.optionNames.check('sendOffsets', options)
      throwIfHandlerExpired()
      options.signal?.throwIfAborted()
      const [offsets, group, scope] = [offsetsOf(options), groupOf(options), handlerScopes.getStore()]
      const sent = core.sendOffsetsToTransaction(offsets, group).then(() => {
        onCommit.push(() => scope?.batch.noteTransaction(group.groupId, offsets))
      })
      await abortable(track(sent), options.signal)
    },
    commit: ender(true),
    abort: ender(false),
    isActive,
    [Symbol.asyncDispose]: async () => {
      if (state === 'ending') await settled
      if (isActive()) await ender(false)()
    },
  }
}

/** kafkajs's request versions report fencing as INVALID_PRODUCER_EPOCH, so applications check for that type. */
export function transactionError(error: unknown): Error {
  const isFenced = error instanceof BrokerError && error.code === ErrorCode.PRODUCER_FENCED
  return isFenced ? protocolError(ErrorCode.INVALID_PRODUCER_EPOCH, error.message) : translateError(error)
}

function groupOf({ consumerGroupId, consumer }: TransactionOffsets): GroupMetadata {
  if (consumer === undefined) {
    if (typeof consumerGroupId === 'string' && consumerGroupId !== '')
      return { groupId: consumerGroupId, ...NON_MEMBER }
    throw invalid('sendOffsets requires consumerGroupId or consumer')
  }
  if (typeof consumer?.groupMetadata !== 'function')
    throw invalid('Invalid consumer: expected a consumer of this client')
  const { groupId, generationId, memberId, groupInstanceId } = consumer.groupMetadata()
  if (consumerGroupId !== undefined && consumerGroupId !== groupId)
    throw invalid(`Invalid consumerGroupId "${consumerGroupId}": the consumer belongs to group "${groupId}"`)
  // The coordinator does not check offsets without a member ID, so they would bypass the fencing.
  if (memberId === '')
    throw invalid(`Cannot send offsets: the consumer is not a member of group "${groupId}". Abort the transaction`)
  return { groupId, generation: generationId, memberId, groupInstanceId: groupInstanceId ?? null }
}

function offsetsOf({ topics }: Offsets): OffsetToCommit[] {
  if (!Array.isArray(topics)) throw invalid('Invalid topics: expected an array of { topic, partitions }')
  return topics.flatMap((entry, index) => {
    if (typeof entry?.topic !== 'string' || !Array.isArray(entry.partitions))
      throw invalid(`Invalid topics[${index}]: expected { topic, partitions }`)
    return entry.partitions.map((one, at) => {
      const name = `topics[${index}].partitions[${at}]`
      const partition = integerOf(one?.partition)
      if (!(partition >= 0))
        throw invalid(
          `Invalid ${name}.partition: expected an integer of at least 0, but got ${describeValue(one?.partition)}`,
        )
      return { topic: entry.topic, partition, offset: offsetOf(`${name}.offset`, one.offset) }
    })
  })
}
