import { operations, succeeded } from '../history/operation.ts'
import type { Send, ShareDelivery, ShareStart } from '../history/operation.ts'
import type { Checker } from './checker.ts'

/** The maximum age of a response that a member can still receive. Clients time out sooner. */
const RESPONSE_MS_MAX = 8_000
/**
 * A record with this many observed deliveries may have been archived, because further deliveries may have been lost in
 * transit.
 */
const MANY_DELIVERIES = 4

/**
 * Share group guarantees: an accepted or rejected record is never redelivered, the delivery count increases with each
 * delivery, and the group skips no acknowledged write.
 */
export const shareDeliveries: Checker = {
  name: 'K-SHARE',
  finds: 'a share group record was redelivered after it was accepted, miscounted, or never delivered',
  check: (history) => {
    const byRecord = Map.groupBy(operations(history, 'share-delivery'), recordOf)
    const sends = Map.groupBy(succeeded(history, 'send'), ({ key }) => key)
    return [
      ...[...byRecord].flatMap(([record, deliveries]) => [
        ...afterTheEnd(record, deliveries),
        ...countedAlike(record, deliveries),
      ]),
      ...operations(history, 'share-start').flatMap((start) => passedOver(start, sends.get(start.key) ?? [], byRecord)),
    ]
  },
}

function recordOf({ group, key, offset }: Pick<ShareDelivery, 'group' | 'key' | 'offset'>): string {
  return `${group}/${key} ${offset}`
}

/** Whether the record may be finished after this delivery. */
export function mayBeLast(delivery: ShareDelivery): boolean {
  return (isSettling(delivery) && delivery.outcome !== 'fail') || delivery.count >= MANY_DELIVERIES
}

function isSettling({ said }: ShareDelivery): boolean {
  return said === 'accept' || said === 'reject'
}

/**
 * A later delivery is proven only if it was acknowledged successfully. Without an acknowledgment, it may just be a
 * delayed response from a leader that crashed before it persisted the delivery count.
 */
function afterTheEnd(record: string, deliveries: readonly ShareDelivery[]): string[] {
  const end = deliveries.find((one) => isSettling(one) && one.outcome === 'ok')
  if (end === undefined) return []
  const later = deliveries.find(
    (one) => one !== end && one.invokedMs > end.returnedMs + (one.outcome === 'ok' ? 0 : RESPONSE_MS_MAX),
  )
  return later === undefined
    ? []
    : [
        `${record}: ${later.process} was given it (${later.count}) after ${end.process} had said ${end.said} (${end.count})`,
      ]
}

/** Each delivery can be acknowledged only once, and later deliveries must have higher counts. */
function countedAlike(record: string, deliveries: readonly ShareDelivery[]): string[] {
  const taken = deliveries.filter(({ outcome }) => outcome === 'ok')
  return taken.flatMap((one, at) => {
    const before = taken
      .slice(0, at)
      .find(({ count, returnedMs }) => count === one.count || (returnedMs < one.invokedMs && count > one.count))
    return before === undefined
      ? []
      : [`${record}: delivery ${one.count} to ${one.process} came after delivery ${before.count} to ${before.process}`]
  })
}

function passedOver(
  { group, key, offset: start }: ShareStart,
  sends: readonly Send[],
  byRecord: ReadonlyMap<string, readonly ShareDelivery[]>,
): string[] {
  const written = sends.flatMap(({ baseOffset, values }) =>
    baseOffset === null ? [] : values.map((_, index) => baseOffset + index),
  )
  return written
    .filter((offset) => offset < start)
    .flatMap((offset) => {
      const record = recordOf({ group, key, offset })
      const isOver = byRecord.get(record)?.some(mayBeLast) === true
      return isOver ? [] : [`${record}: the group start offset has passed it, but no member accepted it`]
    })
}
