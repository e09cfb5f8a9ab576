/** Makes local topics follow their own promoted or failed-over copies. */
import {
  describeLinkOrigins,
  describeTransaction,
  listed,
  listOffsets,
  listTransactions,
  OffsetTime,
  terminateTransaction,
} from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { MetadataImage } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkOrigin, LinkRecord, LinkRewinds, TopicPartition } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { changeLink, topicsOf } from '../link-metadata.ts'
import { scopeOf } from '../source/link-scope.ts'
import { withSource } from '../source/source.ts'
import type { Source } from '../source/source.ts'
import { entriesDeletedInSource } from '../sync/sync-access.ts'
import { invalid } from './command.ts'
import type { Command } from './command.ts'
import { prepareLink, storeNewLink } from './manage.ts'
import { planOf } from './reversal-plan.ts'
import { rewindGroups } from './rewound-groups.ts'

export async function reverse(command: Command): Promise<LinkRewinds> {
  const link = await prepareLink(command)
  return withSource(command.ports, link, (source) => reverseTopics(command, link, source))
}

async function reverseTopics(command: Command, link: LinkRecord, source: Source): Promise<LinkRewinds> {
  const { ports, request } = command
  const sources = await source.topics('all')
  const origins = await describeLinkOrigins(source.client)
  const scope = scopeOf(link)
  const image = ports.image()
  const done = new Set(topicsOf(image, link).map(({ name }) => name))
  const selected = [...image.topics.byName.values()].filter(({ name }) => scope.topic(name) && !done.has(name))
  const byTopicId = new Map(
    origins.filter((origin) => isLatestCutover(image, origin)).map((origin) => [origin.sourceTopicId, origin]),
  )
  if (done.size === 0 && !selected.some(({ id }) => byTopicId.has(id)))
    throw invalid(
      'The source has no promoted or failed-over copy of a selected topic. Run this command on the cluster that was the source of the latest cutover, or use `kavka link create`',
    )
  const planned = await attemptEach(selected, async (topic) => {
    if (sources.has(topic.name)) return planOf(ports, topic, sources.get(topic.name)!, byTopicId.get(topic.id))
    throw invalid('The source does not have it, so it stays writable here')
  })
  const plans = planned.flatMap(([, result]) => (result.ok ? [result.value] : []))
  const rewinds = plans.flatMap(({ partitions }) => partitions)
  const entries = await entriesDeletedInSource(ports, link, source)
  const warnings = [...entries.warnings, ...(await laterStarts(ports.local, source.client, rewinds))]
  await rewindGroups(command, rewinds)
  if (!request.validateOnly) await storeNewLink(command, link)
  const applied = await attemptEach(plans, async (plan) => {
    if (request.validateOnly) return
    await changeLink(ports, link.linkId, plan)
    command.changed(`topic ${plan.name} reversed by cluster link ${link.name}`)
  })
  const reversed = applied.flatMap(([plan, { ok }]) => (ok ? [plan] : []))
  warnings.push(...(await abortTransactions(command, new Set([...done, ...reversed.map(({ name }) => name)]))))
  if (!request.validateOnly) await Promise.all([entries.adopt(), command.runnerOf(link.linkId).sync('topics')])
  return {
    partitions: reversed.flatMap(({ partitions }) =>
      partitions.map(({ topic, partition, offset, records }) => ({ topic, partition, offset, records })),
    ),
    warnings: [
      ...[...planned, ...applied].flatMap(([{ name }, result]) =>
        result.ok ? [] : [`Topic ${name} is not reversed. ${result.error.message}`],
      ),
      ...warnings,
    ],
  }
}

/** After a return, the other cluster still describes the first cutover. Each link raises the epochs. */
function isLatestCutover({ links }: MetadataImage, { sourceTopicId, partitions }: LinkOrigin): boolean {
  const ownEpoch = links.topics.get(sourceTopicId)?.partitions.get(0)?.firstEpoch ?? -1
  return partitions.every(({ cutOffset }) => cutOffset >= 0) && partitions[0]!.firstEpoch > ownEpoch
}

async function laterStarts(
  local: KafkaClient,
  source: KafkaClient,
  partitions: readonly TopicPartition[],
): Promise<string[]> {
  const queries = partitions.map(({ topic, partition }) => ({ topic, partition, time: OffsetTime.EARLIEST }))
  const [ours, theirs] = await Promise.all([listOffsets(local, queries), listOffsets(source, queries)])
  const later = partitions.filter(
    (_, index) => (ours[index]!.value?.offset ?? 0) > (theirs[index]!.value?.offset ?? Infinity),
  )
  return later.length === 0
    ? []
    : [
        `This cluster has deleted old records of ${listed(later.map(topicPartitionName))} that the source still has. They are not copied back`,
      ]
}

/** A reversed topic takes no marker, so such a transaction would otherwise commit without its records. */
async function abortTransactions(
  { ports: { local }, request }: Command,
  topics: ReadonlySet<string>,
): Promise<string[]> {
  const aborted: string[] = []
  for (const { transactionalId } of await listTransactions(local, { stateFilters: ['Ongoing'] })) {
    if (!(await describeTransaction(local, transactionalId)).partitions.some(({ topic }) => topics.has(topic))) continue
    if (!request.validateOnly) await terminateTransaction(local, transactionalId)
    aborted.push(transactionalId)
  }
  return aborted.length === 0 ? [] : [`The reversal aborts the open transactions of ${listed(aborted)} in this cluster`]
}
