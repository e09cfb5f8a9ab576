/** A group that runs between the last check and a rewind can read the replaced records, and then skip the new ones. */
import { describeShareGroup } from '@kavka/client'
import type { CommittedOffset, KafkaClient } from '@kavka/client'
import { copyEpochOf } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import { attempt, attemptEach } from '../attempts.ts'
import { FIRST_ASSIGNMENT_EPOCH, groupsOf, isShareGroup } from '../source/group-offsets.ts'
import type { Command } from './command.ts'
import { fencedReplicaWarnings } from './fenced-replicas.ts'
import { activeReaders, localGroups } from './rewound-groups.ts'
import type { Rewind } from './rewound-groups.ts'

type ShareEpochs = ReadonlyMap<string, number>

/** Call it before the groups are rewound. Call its result after the partitions are, to get the warnings. */
export async function watchReaders(command: Command): Promise<(rewinds: readonly Rewind[]) => Promise<string[]>> {
  const before = command.request.validateOnly ? null : await shareEpochs(command.ports.local)
  // A `recopy` creates the topic again, with other replicas.
  const { topics } = command.ports.image()
  return async (rewinds) => {
    const replaced = rewinds.filter(({ records }) => records > 0)
    const ofGroups = before === null || replaced.length === 0 ? [] : await groupWarnings(command, replaced, before)
    return [...ofGroups, ...fencedReplicaWarnings({ ...command.ports.image(), topics }, replaced)]
  }
}

async function groupWarnings(command: Command, replaced: readonly Rewind[], before: ShareEpochs): Promise<string[]> {
  const found = await attempt(() => lateReaders(command, replaced, before))
  const remedy = remedyFor(replaced)
  if (!found.ok)
    return [`Failed to check for groups that ran during the command (${found.error.message}). If any did: ${remedy}`]
  // A repeated command cannot find these groups again, so their list is complete.
  return found.value.length === 0
    ? []
    : [`These groups ran during the command, so they can skip records: ${found.value.join(', ')}. ${remedy}`]
}

/** The warning to store until the check is made. */
export function uncheckedReaders(rewinds: readonly Rewind[]): string[] {
  const replaced = rewinds.filter(({ records }) => records > 0)
  return replaced.length === 0
    ? []
    : [
        `The command was interrupted before it checked for groups that ran during it, which can skip records. If any did: ${remedyFor(replaced)}`,
      ]
}

function remedyFor(replaced: readonly Rewind[]): string {
  const places = replaced.map((one) => `offset ${one.offset} of ${topicPartitionName(one)}`).join(', ')
  return `Stop their consumers, and move their higher offsets back to ${places}`
}

async function lateReaders(command: Command, replaced: readonly Rewind[], before: ShareEpochs): Promise<string[]> {
  const { local, image } = command.ports
  const groups = await localGroups(command, replaced, false)
  const active = new Set(await activeReaders(local, groups, replaced))
  const after = await shareEpochs(local)
  const hadMembers = (id: string): boolean => (after.get(id) ?? 0) > (before.get(id) ?? FIRST_ASSIGNMENT_EPOCH)
  return groups.flatMap(({ group, offsets }) => {
    const hasRun = isShareGroup(group)
      ? offsets.length > 0 && hadMembers(group.groupId)
      : offsets.some(({ committed, partition }) => committed.offset > partition.offset && !isCopy(image(), committed))
    return hasRun || active.has(group.groupId) ? group.groupId : []
  })
}

function isCopy({ topics, links }: MetadataImage, { topic, partition, leaderEpoch }: CommittedOffset): boolean {
  const id = topics.byName.get(topic)?.id
  const record = id === undefined ? undefined : links.topics.get(id)?.partitions.get(partition)
  return record !== undefined && leaderEpoch === copyEpochOf(record)
}

/** A start offset shows neither who wrote it nor the acknowledgments above it, but this epoch shows past members. */
async function shareEpochs(local: KafkaClient): Promise<ShareEpochs> {
  const groupIds = (await groupsOf(local)).filter(isShareGroup).map(({ groupId }) => groupId)
  const results = await attemptEach(groupIds, (id) => describeShareGroup(local, id))
  return new Map(
    results.map(([id, result]) => {
      if (!result.ok) throw result.error
      return [id, result.value.assignmentEpoch]
    }),
  )
}
