/** A `recopy` deletes the topic's committed offsets. A consumer that starts without them can skip waiting records. */
import { topicPartitionName } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import type { LinkRunner } from '../runner/link-runner.ts'
import type { Command } from './command.ts'
import { localGroups } from './rewound-groups.ts'
import type { Rewind } from './rewound-groups.ts'

type Groups = Awaited<ReturnType<typeof localGroups<Rewind>>>

const WAIT_MS = 10_000
const ROUND_BACKOFF_MS = 200
const ADVICE =
  'Without them, a group applies auto.offset.reset and can skip records. Keep it stopped until `kavka group describe` shows its offsets, or set them with `kavka group seek`'

/** The warning for the prompt, and for a command that is interrupted. */
export function deletedOffsetWarnings(former: Groups): string[] {
  const names = namesOf(former)
  return names === ''
    ? []
    : [
        `The command deletes the committed offsets of these groups, and then copies those that the source has: ${names}. ${ADVICE}`,
      ]
}

/** Waits for the source's offsets, and names the groups that still lack one of their `former` offsets. */
export async function restoreOffsets(
  command: Command,
  runner: LinkRunner,
  former: Groups,
  recopied: readonly Rewind[],
): Promise<string[]> {
  const { scheduler, local } = command.ports
  const topics = new Set(recopied.map(({ topic }) => topic))
  const deadlineMs = scheduler.monotonicMs() + WAIT_MS
  for (;;) {
    await runner.sync('groups')
    const isBehind = runner.groups.groups.some(({ behind }) => behind.some((name) => topics.has(name)))
    if (!isBehind || scheduler.monotonicMs() >= deadlineMs) break
    await local.pause(ROUND_BACKOFF_MS)
  }
  const current = await attempt(() => localGroups(command, recopied, false))
  if (!current.ok) return deletedOffsetWarnings(former)
  const keyOf = (groupId: string, partition: Rewind): string => `${topicPartitionName(partition)} ${groupId}`
  const restored = new Set(
    current.value.flatMap(({ group, offsets }) => offsets.map(({ partition }) => keyOf(group.groupId, partition))),
  )
  const names = namesOf(
    former.map((one) => ({
      ...one,
      offsets: one.offsets.filter(({ partition }) => !restored.has(keyOf(one.group.groupId, partition))),
    })),
  )
  return names === ''
    ? []
    : [`These groups have lost committed offsets that the link has not copied again: ${names}. ${ADVICE}`]
}

function namesOf(groups: Groups): string {
  return groups
    .filter(({ offsets }) => offsets.length > 0)
    .map(
      ({ group, offsets }) =>
        `${group.groupId} (${[...new Set(offsets.map(({ partition }) => partition.topic))].join(', ')})`,
    )
    .join(', ')
}
