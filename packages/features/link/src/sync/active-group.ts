/** Compares a group that has members in this cluster. The link cannot change its offsets. */
import type { CommittedOffset, KafkaClient } from '@kavka/client'
import { copyEpochOf } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { byPartition, isShareGroup, offsetsOf } from '../source/group-offsets.ts'
import { memberTopics } from '../source/member-topics.ts'
import { recordOf } from './group-round.ts'
import type { GroupRound } from './group-round.ts'
import type { Comparison, SourceGroup } from './group-status.ts'

export async function compareActiveGroup(round: GroupRound, group: SourceGroup): Promise<Comparison> {
  const { local } = round.ports
  const locals = await offsetsOf(local, group, false)
  const isLinked = (one: CommittedOffset): boolean => recordOf(round, one) !== undefined
  const later = above(group.offsets, locals, -1).filter(isLinked)
  const higher = above(locals, group.offsets, 0).filter(isLinked)
  const subscribed = higher.length === 0 ? [] : await subscribedTopics(local, group)
  // The members' own progress is expected to be higher.
  const skipped = higher.filter((one) => {
    const record = recordOf(round, one)
    const isCopy = record !== undefined && one.leaderEpoch === copyEpochOf(record)
    return isCopy || (subscribed.length > 0 && !subscribed.includes(one.topic))
  })
  return {
    behind: [],
    aheadTopics: [],
    withheldTopics: namesOf(later),
    skippedTopics: namesOf(skipped),
    isMoved: true,
    hasLocalMembers: true,
    ownHigherTopics: namesOf(higher),
  }
}

function above(offsets: readonly CommittedOffset[], others: readonly CommittedOffset[], absent: number) {
  const other = byPartition(others)
  return offsets.filter((one) => one.offset > (other.get(topicPartitionName(one))?.offset ?? absent))
}

function namesOf(offsets: readonly CommittedOffset[]): string[] {
  return [...new Set(offsets.map(({ topic }) => topic))]
}

/** Returns none if they are unknown. The local group can use another protocol than the source's. */
async function subscribedTopics(client: KafkaClient, group: SourceGroup): Promise<string[]> {
  if (isShareGroup(group)) return (await memberTopics(client, group)) ?? []
  const topics = await attempt(() => memberTopics(client, { ...group, protocolType: 'consumer' }))
  return topics.ok ? (topics.value ?? []) : []
}
