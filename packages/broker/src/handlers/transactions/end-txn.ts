/**
 * EndTxn 0–5: commits or aborts a transaction. Responds once the outcome is replicated; markers are written afterwards.
 *
 * v2 adds PRODUCER_FENCED (KIP-588) and v4 TRANSACTION_ABORTABLE. v5 bumps the producer epoch after every transaction
 * and returns it (KIP-890).
 */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { EndTxnRequest, EndTxnResponse } from '@kavka/protocol'
import { EPOCH_BUMP_VERSION } from '@kavka/coordinator'
import { JAVA_CLIENT } from '@kavka/network'
import type { ConnectionEnd, RequestContext } from '@kavka/network'
import type { ApiHandler } from '../handler.ts'
import { fencedFor } from './older-errors.ts'
import type { TransactionServices } from './transaction-services.ts'

const FENCED_FROM = 2
const EPOCH_BUMP_FROM = 5

/** The producer ID and epoch of the last commit that each connection was asked to retry. */
const retriedCommits = new WeakMap<ConnectionEnd, string>()

export const endTxnHandler: ApiHandler<EndTxnRequest, EndTxnResponse, TransactionServices> = {
  apiKey: ApiKey.EndTxn,
  versions: [0, EPOCH_BUMP_FROM],
  access: {
    needs: ({ transactionalId }) => [['Write TransactionalId', transactionalId]],
    refused: (errorCode) => ({ errorCode }),
  },
  async handle({ transactionalId, producerId, producerEpoch, committed }, context, services) {
    const answer = await services.transactions.endTransaction({
      transactionalId,
      producerId,
      producerEpoch,
      outcome: committed ? 'commit' : 'abort',
      clientVersion: context.apiVersion >= EPOCH_BUMP_FROM ? EPOCH_BUMP_VERSION : 0,
    })
    const isEmptyCommit = committed && answer.errorCode === ErrorCode.INVALID_TXN_STATE
    const errorCode =
      isEmptyCommit && deservesRetry(context, `${producerId}/${producerEpoch}`)
        ? ErrorCode.CONCURRENT_TRANSACTIONS
        : fencedFor(answer.errorCode, context.apiVersion, FENCED_FROM)
    return { kind: 'response', body: { ...answer, errorCode } }
  },
}

/**
 * The commit of a Java producer can overtake the transaction's records. Its sender thread first checks for unsent
 * batches and then takes the next request, and the application can send and commit in between. Since v5 no partition
 * has been added at that point, and INVALID_TXN_STATE would be fatal. Before a retry, the producer sends its batches.
 */
function deservesRetry({ apiVersion, clientSoftware, connectionEnd }: RequestContext, producer: string): boolean {
  if (apiVersion < EPOCH_BUMP_FROM || clientSoftware?.name !== JAVA_CLIENT || connectionEnd === undefined) return false
  if (retriedCommits.get(connectionEnd) === producer) return false
  retriedCommits.set(connectionEnd, producer)
  return true
}
