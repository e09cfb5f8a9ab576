/** Aborts the open transaction of a transactional ID, and fences its producer. */
import { BrokerError, findTransaction, terminateTransaction } from '@kavka/client'
import type { DescribedTransaction } from '@kavka/client'
import { formatDuration } from '@kavka/kernel'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import { enumerated } from '../../diagnosis/wording.ts'
import type { Change } from '../change.ts'
import type { Effect } from '../plan.ts'

const OPEN_STATES = ['Ongoing', 'PrepareCommit', 'PrepareAbort', 'PrepareEpochFence']

export interface Termination {
  readonly transactionalId: string
  /** The transaction that the user means. Older producers keep their epoch, so the start time is part of its name. */
  readonly producerId?: string | undefined
  readonly producerEpoch?: number | undefined
  readonly startedAtMs?: number | undefined
}

export function isOpenState(state: string): boolean {
  return OPEN_STATES.includes(state)
}

export const terminateTransactionChange: Change<Termination, DescribedTransaction & { nowMs: number }, string, void> = {
  async read(client, { transactionalId }) {
    const found = await findTransaction(client, transactionalId)
    if (found !== null) return { ...found, nowMs: client.scheduler.wallMs() }
    // InitProducerId would create a mistyped ID instead of failing.
    const message = `Transactional ID ${transactionalId} does not exist; \`kavka txn list\` shows the IDs`
    throw new BrokerError(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND, message)
  },

  plan(input, { transactionalId, producerId, producerEpoch, state, startTimeMs, partitions, nowMs }) {
    const startedAtMs = state === 'Ongoing' ? startTimeMs : null
    const hasEnded =
      (input.producerId ?? String(producerId)) !== String(producerId) ||
      (input.producerEpoch ?? producerEpoch) !== producerEpoch ||
      (input.startedAtMs ?? startedAtMs) !== startedAtMs
    const where = enumerated(partitions.map(topicPartitionName).toSorted())
    const effects: Effect[] = [
      startedAtMs === null
        ? { kind: 'affects', text: `No transaction can be aborted: the state is ${state}.` }
        : {
            kind: 'erases',
            text: `Aborts the transaction that began ${formatDuration(Math.max(0, nowMs - startedAtMs))} ago in ${where}. Consumers with read_committed skip its records.`,
          },
      {
        kind: 'revokes',
        text: `Fences producer ${producerId} with epoch ${producerEpoch}, which must then be restarted.`,
      },
    ]
    const text = `The chosen transaction of ${transactionalId} has ended.${startedAtMs === null ? '' : ' The open transaction is a later one.'}`
    return {
      summary: `Terminate transactional ID ${transactionalId}`,
      targets: [{ type: 'transaction', name: transactionalId, id: `${producerId}/${producerEpoch}/${startedAtMs}` }],
      effects: hasEnded ? [] : effects,
      unknown: [],
      refusals: hasEnded ? [{ code: 'INVALID_TXN_STATE', text }] : [],
      steps: transactionalId,
    }
  },

  apply: (client, transactionalId) => terminateTransaction(client, transactionalId),
}
