/** Checks partition contents: offsets and values map one to one, no write is lost, and no rejected write appears. */
import type { CheckContext, Checker } from './checker.ts'
import { didHappen, partitionHistories } from './partition-history.ts'
import type { PartitionHistory } from './partition-history.ts'

export const inconsistentOffsets: Checker = perPartition(
  'inconsistent-offsets',
  'two different values at the same offset',
  ({ key, valuesAt }) =>
    [...valuesAt]
      .filter(([, values]) => values.size > 1)
      .map(([offset, values]) => `${key}@${offset} holds ${[...values].join(' and ')}`),
)

/** Only a non-idempotent producer that retried a batch may create duplicates. */
export const duplicate: Checker = perPartition(
  'duplicate',
  'one value at two offsets',
  ({ key, offsetsOf, writerOf }) =>
    [...offsetsOf]
      .filter(([value, offsets]) => offsets.length > 1 && !mayRepeat(writerOf.get(value)))
      .map(([value, offsets]) => `${key}: ${value} at offsets ${offsets.join(', ')}`),
)

/**
 * Jepsen's lost-write check. A value is lost if it was definitely written and was never read, although a later value
 * was read. The check needs no final read, because a gap in the consumed records is enough.
 */
export const lostWrite: Checker = perPartition('lost-write', 'a written value that readers skipped', (partition) => {
  const { key, sends, polled, offsetsOf, denseIndex } = partition
  let bound = -1
  for (const value of polled) bound = Math.max(bound, denseIndex.get(offsetsOf.get(value)![0]!)!)
  return sends
    .filter((send) => didHappen(send, partition))
    .flatMap((send) =>
      send.values
        .filter((value) => {
          if (polled.has(value)) return false
          const last = offsetsOf.get(value)?.at(-1)
          return last !== undefined && denseIndex.get(last)! <= bound
        })
        .map((value) => `${key}: ${value} of ${send.process} was passed by readers and never read`),
    )
})

/** A stricter check: after healing, a full read must return every acknowledged value. */
export const unseen: Checker = perPartition(
  'unseen',
  'an acknowledged value that is missing from the final read',
  (partition, { unread }) => {
    if (unread?.has(partition.key) === true) return []
    const final = partition.polls.filter((poll) => poll.final)
    const found = new Set(final.flatMap(({ values }) => values))
    return partition.sends
      .filter(({ outcome }) => outcome === 'ok')
      .flatMap((send) =>
        send.values
          .filter((value) => !found.has(value))
          .map(
            (value) =>
              `${partition.key}: value ${value} from the producer "${send.process}" was acknowledged at ${placeOf(send.baseOffset)}, but is missing`,
          ),
      )
  },
)

export const refusedWrite: Checker = perPartition(
  'refused-write',
  'a value was read whose write was rejected or never sent',
  ({ key, polled, writerOf }) =>
    [...polled].flatMap((value) => {
      const writer = writerOf.get(value)
      if (writer === undefined) return [`${key}: ${value} was never written`]
      return writer.outcome === 'fail' ? [`${key}: ${value} was rejected with ${writer.error} but is in the log`] : []
    }),
)

function mayRepeat(send: { readonly idempotent: boolean; readonly attempts: number } | undefined): boolean {
  return send !== undefined && !send.idempotent && send.attempts > 1
}

function placeOf(baseOffset: number | null): string {
  return baseOffset === null ? 'an unknown offset' : `base offset ${baseOffset}`
}

function perPartition(
  name: string,
  finds: string,
  check: (partition: PartitionHistory, context: CheckContext) => readonly string[],
): Checker {
  return { name, finds, check: (history, context) => partitionHistories(history).flatMap((one) => check(one, context)) }
}
