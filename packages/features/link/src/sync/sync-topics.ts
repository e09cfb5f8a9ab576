/** Creates the source's new topics and partitions, and follows their settings. */
import { BrokerError, ClientError, deleteAclsRequest, listOffsets, OffsetTime } from '@kavka/client'
import type { Acl } from '@kavka/client'
import { foreignAclsOf, isFollowedSetting, topicOverrides } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { LinkProblem, LinkRecord } from '@kavka/protocol'
import { attempt, attemptEach } from '../attempts.ts'
import { changeLink } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { aclsOf } from '../source/access-entries.ts'
import { readAgreed } from '../source/broker-agreement.ts'
import type { Source } from '../source/source.ts'
import { surveyTopics } from '../source/topic-survey.ts'
import type { SurveyedTopic } from '../source/topic-survey.ts'
import { discardEmptyTopics } from './empty-topics.ts'
import { storeNewTopicIds } from './new-topic-ids.ts'
import { logDeletions } from './sync-access.ts'
import { withheldCleanups } from './withheld-cleanups.ts'

export async function syncTopics(
  ports: LinkPorts,
  link: LinkRecord,
  source: Source,
  copyAcls: (joining: ReadonlySet<string>) => Promise<unknown>,
): Promise<LinkProblem[]> {
  const found = await surveyTopics(ports, link, source)
  const topics = (await discardEmptyTopics(ports, link, found)) ? await surveyTopics(ports, link, source) : found
  const due = topics.filter((topic) => topic.obstacle === null && !isCurrent(ports.image(), topic))
  const joining = new Set(due.filter(({ linked }) => linked === null).map(({ name }) => name))
  // A wildcard ACL could otherwise give access to a new topic that the source denies.
  const needsAcls = link.copiesAcls && joining.size > 0
  const delay = needsAcls ? await staleAclsError(source) : null
  if (needsAcls && delay === null) await copyAcls(joining)
  const withheld = await withheldCleanups(ports, link, due)
  const results = await attemptEach(due, async (topic) => {
    if (delay !== null && joining.has(topic.name)) throw delay
    const cautious = withheld.get(topic)
    if (cautious === undefined) return followSafely(ports, link, source, topic)
    if (!isCurrent(ports.image(), cautious)) await followSafely(ports, link, source, cautious)
    throw new ClientError(cautious.obstacle)
  })
  await storeNewTopicIds(ports, link, topics)
  return [
    ...topics,
    ...results.map(([{ name }, result]) => ({ name, obstacle: result.ok ? null : result.error.message })),
  ].flatMap(({ name, obstacle }) => (obstacle === null ? [] : [{ subject: 'topics', name, message: obstacle }]))
}

/** The ACLs must be as recent as the topics. A source that refuses to list them must not hold back the records. */
async function staleAclsError(source: Source): Promise<Error | null> {
  source.agreedDigests.delete('ACLs')
  const read = await attempt(() => readAgreed(source, 'ACLs', aclsOf))
  return read.ok || read.error instanceof BrokerError ? null : read.error
}

function isCurrent(image: MetadataImage, { name, linked, partitions, configs }: SurveyedTopic): boolean {
  const own = topicOverrides(image, name)
  return (
    partitions.every(
      ({ leaderEpoch }, index) => leaderEpoch < (linked?.partitions.get(index)?.firstEpoch ?? -Infinity),
    ) &&
    [...own.keys(), ...Object.keys(configs)].filter(isFollowedSetting).every((key) => own.get(key) === configs[key])
  )
}

/** Rejected settings must not hold back new partitions, and the old ones must not delete what the source keeps. */
async function followSafely(ports: LinkPorts, link: LinkRecord, source: Source, topic: SurveyedTopic): Promise<void> {
  const followed = await attempt(() => follow(ports, link, source, topic))
  if (followed.ok) return
  const { error } = followed
  if (topic.linked === null || !(error instanceof BrokerError) || error.code !== ErrorCode.INVALID_CONFIG) throw error
  const own = Object.fromEntries(topicOverrides(ports.image(), topic.name))
  const configs = { ...own, 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' }
  if ([own, topic.configs].every((one) => one['cleanup.policy']?.includes('compact')))
    configs['cleanup.policy'] = 'compact'
  if (!isCurrent(ports.image(), { ...topic, configs })) await follow(ports, link, source, { ...topic, configs })
  throw new ClientError(`The source's settings are rejected, so the copy has unlimited retention: ${error.message}`)
}

async function follow(ports: LinkPorts, link: LinkRecord, { client }: Source, topic: SurveyedTopic): Promise<void> {
  const { name, linked, partitions, configs, replicationFactor, isCompacted } = topic
  const queries = partitions.map((_, partition) => ({ topic: name, partition, time: OffsetTime.EARLIEST }))
  const starts =
    partitions.length > (linked?.partitions.size ?? 0) ? await listOffsets(client, queries, { isOnce: true }) : []
  // Compacted topics cannot be tiered.
  const own = link.configs.filter((one) => !(isCompacted && /^(remote|local)\./.test(one.name)))
  const foreign = linked === null ? foreignAclsOf(ports.image().links, link, name) : []
  const revoked = foreign.map(({ entry }) => entry.value as Acl)
  await changeLink(ports, link.linkId, {
    kind: 'topic',
    name,
    topicId: linked?.topicId ?? null,
    sourceTopicId: topic.topicId,
    replicationFactor,
    configs: { ...configs, ...Object.fromEntries(own.map((one) => [one.name, one.value])) },
    // The leader finds the start of a partition that is offline now.
    partitions: partitions.map(({ leaderEpoch }, index) => ({
      sourceEpoch: Math.max(0, leaderEpoch),
      startOffset: Math.max(0, starts[index]?.value?.offset ?? 0),
    })),
    ...(linked === null && {
      foreignAcls: { entries: foreign.map(({ entry }) => entry), request: deleteAclsRequest(revoked) },
    }),
    nowMs: Math.floor(ports.calendar.wallMs()),
  })
  logDeletions(ports, link, revoked, 'only another source has it')
}
