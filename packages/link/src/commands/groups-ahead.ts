/**
 * A group can have committed more records than a failover keeps: it has read them in the source, or before an unclean
 * election in this cluster. It would skip the new records that get those offsets.
 */
import { ClientError } from '@kavka/client'
import type { CommittedOffset } from '@kavka/client'
import type { LinkedTopic } from '@kavka/controller'
import { failure } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkCutover } from '@kavka/protocol'
import { attempt, attemptEach } from '../attempts.ts'
import { gapEndOf } from '../copy/release.ts'
import { partitionsOf } from '../link-metadata.ts'
import type { NamedPartition } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { byPartition, isShareGroup, offsetsOf, writeOffsets } from '../source/group-offsets.ts'
import type { Command } from './command.ts'
import { localGroups } from './rewound-groups.ts'

type LocalGroup = Awaited<ReturnType<typeof localGroups<NamedPartition>>>[number]
type LocalOffsets = Result<readonly LocalGroup[], Error>

/** A failover must work without the group coordinators. */
const READ_TIMEOUT_MS = 3_000

/** Reads only partitions that are still read-only, because a later commit can refer to new records. */
export function offsetsBeforeFailover(command: Command, topics: readonly LinkedTopic[]): Promise<LocalOffsets> {
  const partitions = topics.filter(({ state }) => state === 'linked').flatMap(partitionsOf)
  return new Promise((resolve, reject) => {
    const timer = command.ports.scheduler.after(READ_TIMEOUT_MS, () =>
      resolve(failure(new ClientError(`The group coordinators did not respond within ${READ_TIMEOUT_MS} ms`))),
    )
    attempt(async () => (partitions.length === 0 ? [] : localGroups(command, partitions, false)))
      .finally(() => timer.cancel())
      .then(resolve, reject)
  })
}

/** Moves the groups without members back to the cut. Returns warnings. */
export async function rewindGroupsAhead(
  { ports, request }: Command,
  before: LocalOffsets,
  released: LinkCutover['partitions'],
): Promise<string[]> {
  if (!before.ok)
    return [
      `The local committed offsets were not checked, so a group that is ahead of the copy can skip new records. ${before.error.message}`,
    ]
  const cuts = new Map(released.map((one) => [topicPartitionName(one), one.cutOffset]))
  const plans = before.value.map((local) => planOf(local, cuts))
  const results = await attemptEach(
    plans,
    async (plan) => !plan.isActive && (request.validateOnly || writeUnchanged(ports, plan)),
  )
  const [moved, stuck]: [string[], string[]] = [[], []]
  for (const [{ group, ahead }, written] of results) {
    if (ahead.length === 0) continue
    const places = ahead.map((one) => `offset ${one.offset} of ${topicPartitionName(one)}`).join(', ')
    if (written.ok && written.value) moved.push(group.groupId)
    else stuck.push(`${group.groupId} to ${places}`)
  }
  const subject = 'These groups have committed records that this cluster lacks'
  // A repeated command cannot find these groups again, so the lists are complete.
  return [
    stuck.length === 0
      ? []
      : `${subject}, so they can skip new records. Stop their consumers, and reset them: ${stuck.join('; ')}`,
    moved.length === 0
      ? []
      : `${subject}, so the failover moves them back to the end of the copy. Restart their consumers that assign their own partitions: ${moved.join(', ')}`,
  ].flat()
}

/** The topics are writable by now, so a newer commit or seek must stay. Returns true if it has written all offsets. */
async function writeUnchanged(
  { local, scheduler }: LinkPorts,
  { group, former, writes }: ReturnType<typeof planOf>,
): Promise<boolean> {
  if (writes.length === 0) return true
  const readMs = scheduler.monotonicMs()
  const current = byPartition(await offsetsOf(local, group, false))
  if (scheduler.monotonicMs() - readMs > READ_TIMEOUT_MS) return false
  const unchanged = writes.filter((one) => {
    const name = topicPartitionName(one)
    return current.get(name)?.offset === former.get(name)!.offset
  })
  await writeOffsets(local, group, unchanged)
  return unchanged.length === writes.length
}

function planOf({ group, isActive, offsets }: LocalGroup, cuts: ReadonlyMap<string, number | null>) {
  const [ahead, rewritten]: [CommittedOffset[], CommittedOffset[]] = [[], []]
  for (const { committed, partition } of offsets) {
    const cutOffset = cuts.get(topicPartitionName(partition)) ?? Infinity
    const offset = Math.max(cutOffset, gapEndOf(partition, cutOffset))
    if (committed.offset > offset) ahead.push({ ...committed, offset, leaderEpoch: -1, metadata: '' })
    // A share group also remembers acknowledgements above its start offset, until that is written again.
    else if (isShareGroup(group)) rewritten.push(committed)
  }
  const former = byPartition(offsets.map(({ committed }) => committed))
  return { group, isActive, former, ahead, writes: [...ahead, ...rewritten] }
}
