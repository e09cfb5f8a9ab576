/**
 * A group can have committed more records than a failover keeps: it has read them in the source, or before an unclean
 * election in this cluster. It would skip the new records that get those offsets.
 */
import { ClientError, listed } from '@kavka/client'
import { copyEpochOf } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import { failure } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkCutover } from '@kavka/protocol'
import { attempt, attemptEach } from '../attempts.ts'
import { gapEndOf } from '../copy/release.ts'
import { partitionsOf } from '../link-metadata.ts'
import type { NamedPartition } from '../link-metadata.ts'
import { writeOffsets } from '../source/group-offsets.ts'
import type { Command } from './command.ts'
import { localGroups } from './rewound-groups.ts'

type LocalOffsets = Result<Awaited<ReturnType<typeof localGroups<NamedPartition>>>, Error>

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
  const ahead = before.value.flatMap(({ group, isActive, offsets }) => {
    const rewound = offsets.flatMap(({ committed, partition }) => {
      const cutOffset = cuts.get(topicPartitionName(partition)) ?? Infinity
      const offset = Math.max(cutOffset, gapEndOf(partition, cutOffset))
      // OffsetFetch caps the link's own copies.
      const isAhead = committed.offset > offset && committed.leaderEpoch !== copyEpochOf(partition)
      return isAhead ? [{ ...committed, offset, leaderEpoch: -1, metadata: '' }] : []
    })
    return rewound.length === 0 ? [] : [{ group, isActive, rewound }]
  })
  const results = await attemptEach(ahead, async ({ group, isActive, rewound }) => {
    if (!isActive && !request.validateOnly) await writeOffsets(ports.local, group, rewound)
  })
  return results.map(([{ group, isActive, rewound }, written]) => {
    const places = listed(rewound.map((one) => `offset ${one.offset} of ${topicPartitionName(one)}`))
    const subject = `Group ${group.groupId} has committed records that this cluster lacks`
    return written.ok && !isActive
      ? `${subject}. The failover moves it back to ${places}`
      : `${subject}, so it can skip new records. Stop its consumers, and reset it to ${places}`
  })
}
