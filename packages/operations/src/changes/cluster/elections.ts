/** Elects the preferred leader of every partition. */
import { electLeaders } from '@kavka/client'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import { counted, enumerated } from '../../diagnosis/wording.ts'
import type { Change } from '../change.ts'
import type { Effect } from '../plan.ts'
import { visiblePartitions } from './optional-evidence.ts'
import type { NamedPartition } from './optional-evidence.ts'

const WRITE_TIMEOUT = { timeoutMs: 15_000 } as const

/** The result is the number of partitions with a new leader. */
export const preferredElectionChange: Change<object, readonly NamedPartition[], 'PREFERRED', number> = {
  read: async (client, _input, isShown) => (isShown ? visiblePartitions(client) : []),

  plan(_input, partitions) {
    const displaced = partitions.filter(({ leaderId, replicas }) => leaderId !== replicas[0])
    const { ready = [], lagging = [] } = Object.groupBy(displaced, ({ isr, replicas }) =>
      isr.includes(replicas[0]!) ? 'ready' : 'lagging',
    )
    const effectOf = (kind: Effect['kind'], some: readonly NamedPartition[], text: string): Effect[] =>
      some.length === 0
        ? []
        : [{ kind, text: `${text}: ${enumerated(some.map(topicPartitionName))}.`, count: some.length }]
    return {
      summary: 'Elect preferred leaders',
      targets: [],
      effects: [
        ...effectOf('changes', ready, `Moves the leadership of ${counted(ready.length, 'partition')}`),
        ...effectOf(
          'affects',
          lagging,
          `Skips ${counted(lagging.length, 'partition')} whose preferred leader is not in the ISR`,
        ),
      ],
      unknown: [],
      refusals: [],
      steps: 'PREFERRED',
    }
  },

  async apply(client, type) {
    const results = await electLeaders(client, type, null, WRITE_TIMEOUT)
    return results.filter(({ errorCode }) => errorCode === ErrorCode.NONE).length
  },
}
