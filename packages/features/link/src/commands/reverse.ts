/** Makes local topics follow their own promoted or failed-over copies, or their source again after a drill. */
import { pushAll } from '@kavka/kernel'
import {
  BrokerError,
  ClientClosedError,
  ClientError,
  describeTransaction,
  listTransactions,
  terminateTransaction,
} from '@kavka/client'
import type { MetadataImage, TopicImage } from '@kavka/controller'
import { ZERO_UUID } from '@kavka/protocol'
import type { LinkOrigin, LinkRecord, LinkRewinds } from '@kavka/protocol'
import { attempt, attemptEach } from '../attempts.ts'
import { changeLink, partitionsOf, topicsOf } from '../link-metadata.ts'
import { originsOf } from '../source/access-entries.ts'
import { groupsOf } from '../source/group-offsets.ts'
import { scopeOf } from '../source/link-scope.ts'
import { withSource } from '../source/source.ts'
import type { Source } from '../source/source.ts'
import { reachAgreed } from '../source/stalled-metadata.ts'
import { copiesOf } from '../source/topic-identity.ts'
import { FormerOffsets } from '../sync/former-offsets.ts'
import type { FormerGroup } from '../sync/former-offsets.ts'
import { ShareSettings } from '../sync/share-settings.ts'
import { syncAcls } from '../sync/sync-access.ts'
import { UnusedGroups } from '../sync/unused-groups.ts'
import { refuseSecondAclSource } from './acl-sources.ts'
import { findLink, invalid } from './command.ts'
import type { Command } from './command.ts'
import { compactionEffects } from './compaction-effects.ts'
import { uncheckedReaders, watchReaders } from './late-readers.ts'
import { offsetsOnlyHere } from './leftover-offsets.ts'
import { prepareLink, storeNewLink } from './manage.ts'
import { entriesDeletedInSource } from './reversal-access.ts'
import {
  activeGroupWarnings,
  differentStarts,
  refuseAbsentTopics,
  refuseDeniedTopics,
  refuseHiddenTopics,
  refuseWriters,
} from './reversal-checks.ts'
import { confirmDrill, drilledCopy, historyBeforeDrill, refuseDrillGroups } from './reversal-drill.ts'
import { planOf, recounted } from './reversal-plan.ts'
import type { Plan } from './reversal-plan.ts'
import { cleanupObstacles } from './reversal-settings.ts'
import { refuseFullDisks } from './rewind-space.ts'
import { refuseReaders, rewindGroups } from './rewound-groups.ts'
import type { Rewind } from './rewound-groups.ts'
import { StoredWarnings } from './stored-warnings.ts'

type Checked = Awaited<ReturnType<typeof checkReversal>>

const EARLY_CHANGES = 'The command may already have aborted open transactions and moved groups back'

export async function reverse(command: Command): Promise<LinkRewinds> {
  const link = await prepareLink(command)
  refuseSecondAclSource(command.ports, link)
  return withSource(command.ports, link, async (source) => {
    const checked = await checkReversal(command, link, source)
    const result = await attempt(() => reverseTopics(command, link, source, checked))
    if (result.ok) return result.value
    const { error } = result
    if (command.request.validateOnly || error instanceof ClientClosedError) throw error
    const message = `${EARLY_CHANGES}, so keep the clients stopped until it has succeeded. ${error.message}`
    throw error instanceof BrokerError ? new BrokerError(error.code, message) : invalid(message)
  })
}

/** Changes nothing, so every foreseeable refusal belongs here. */
async function checkReversal(command: Command, link: LinkRecord, source: Source) {
  const { ports } = command
  const { isFirst, done, earlier, planned } = await planTopics(command, link, source)
  const plans = planned.flatMap(([, result]) => (result.ok ? [result.value] : []))
  const { rewinds, warnings: ofCompaction } = await compactionEffects(
    command,
    plans.flatMap(({ partitions }) => partitions),
  )
  const names = plans.map(({ name }) => name)
  await refuseDeniedTopics(source, names)
  const entries = await entriesDeletedInSource(ports, link, source, names)
  const warnings = [
    ...(await confirmDrill(command, source, plans)),
    ...(await differentStarts(ports.local, source, rewinds)),
    ...ofCompaction,
  ]
  await refuseFullDisks(command, rewinds)
  await refuseWriters(command, rewinds)
  const local = await refuseReaders(command, rewinds, false)
  const running = local.flatMap(({ group, isActive, offsets }) =>
    isActive ? { group, isActive, offsets: offsets.map(({ committed }) => committed) } : [],
  )
  refuseDrillGroups(plans, await sharedGroups(link, source, running))
  const leftovers = await offsetsOnlyHere(link, source.client, local)
  pushAll(warnings, [...leftovers.failures, ...leftovers.warnings])
  const settings =
    link.groupPattern === '' ? null : await new ShareSettings(ports, link, source).planAdoption(new Set(names))
  if (settings !== null && settings.replaced.length > 0)
    warnings.push(`The source's values replace these settings of idle share groups: ${settings.replaced.join(', ')}`)
  return { isFirst, done, earlier, planned, plans, rewinds, names, entries, warnings, local, settings }
}

async function reverseTopics(
  command: Command,
  link: LinkRecord,
  source: Source,
  checked: Checked,
): Promise<LinkRewinds> {
  const { ports, request } = command
  const { isFirst, done, earlier, planned, plans, rewinds, names, entries, warnings, local, settings } = checked
  const aborted = await abortTransactions(command, names)
  const lateReaders = await watchReaders(command)
  const former = await rewindGroups(command, rewinds, ZERO_UUID)
  const groups = await sharedGroups(link, source, former)
  pushAll(warnings, activeGroupWarnings(groups))
  const stored = new StoredWarnings(command, link)
  const found = (): string[] => [...entries.warnings(), ...warnings, ...abortWarnings(aborted)]
  if (!request.validateOnly) {
    // A group without offsets in the reversed topics can read the topics that the link creates.
    const others = local.filter(({ offsets }) => isFirst && offsets.length === 0)
    const idle = [...groups, ...(await sharedGroups(link, source, others))].filter(({ isActive }) => !isActive)
    const store = () => stored.store(names.length === 0 ? [] : [...uncheckedReaders(rewinds), ...found()])
    for (const step of [
      () => storeNewLink(command, link),
      store,
      () => new FormerOffsets(ports, link).store(new Set(names), former),
      () => new UnusedGroups(ports, link).adopt(idle.map(({ group }) => group)),
      () => entries.adopt(),
      store,
      () => settings?.adopt(),
    ]) {
      // After a stall, another runner can have completed the command. Later local changes must not be adopted.
      command.checkAwaited()
      await step()
    }
    // A principal that has lost its access since the cutover must not read the new records.
    if (names.length > 0) await syncAcls(ports, link, source, names)
  }
  const applied = await attemptEach(plans, (plan) => applyPlan(command, link, plan))
  const reversed = applied.flatMap(([, result]) => (result.ok ? [result.value] : []))
  pushAll(aborted, await abortLateTransactions(command, [...done, ...reversed.map(({ name }) => name)]))
  if (!request.validateOnly) await command.runnerOf(link.linkId).sync('topics')
  const rewound = reversed.flatMap(({ partitions }) => partitions)
  const final = [...(await lateReaders(rewound)), ...found()]
  if (names.length > 0) await stored.update(final)
  const skipped = [...planned, ...applied].flatMap(([{ name }, result]) => (result.ok ? [] : [{ name, ...result }]))
  return {
    partitions: [...earlier, ...rewound].map(reported),
    skippedTopics: skipped.map(({ name }) => name),
    warnings: [
      ...skipped.map(({ name, error }) => `Topic ${name} is not reversed. ${error.message}`),
      ...(reversed.length < plans.length ? [`${EARLY_CHANGES} in topics that are not reversed`] : []),
      ...stored.withEarlier(final, ({ action }) => action === 'reverse'),
    ],
  }
}

/** `done` and `earlier` describe the topics that the link already copies. */
async function planTopics(command: Command, link: LinkRecord, source: Source) {
  const { ports } = command
  await reachAgreed(source, { ports, link, names: [] })
  const sources = await source.topics('all')
  const origins = await originsOf(source.client)
  const scope = scopeOf(link)
  const image = ports.image()
  const own = topicsOf(image, link)
  const done = new Set(own.flatMap(({ name, state }) => (state === 'linked' ? name : [])))
  const selected = [...image.topics.byName.values()].filter(({ name }) => scope.topic(name) && !done.has(name))
  const absent =
    findLink(command) === undefined ? selected.map(({ name }) => name).filter((name) => !sources.has(name)) : []
  await refuseHiddenTopics(source, absent)
  const byTopicId = new Map(
    origins.filter((origin) => isLatestCutover(image, origin)).map((origin) => [origin.sourceTopicId, origin]),
  )
  const drilled = (topic: TopicImage) => drilledCopy(image, link, topic, origins)
  const related = selected.filter((topic) => byTopicId.has(topic.id) || drilled(topic) !== null)
  if (own.length === 0 && related.length === 0)
    throw invalid(
      origins.some((one) => isCutOver(one) && selected.some(({ id }) => id === one.sourceTopicId))
        ? 'The source has only copies from before a later reversal of this cluster, so their shared records are unknown. Run this command on the cluster that was the source of the latest cutover, or save and delete the topics here and use `kavka link create`'
        : 'The source has no promoted or failed-over copy of a selected topic. Run this command on the cluster that was the source of the latest cutover, or use `kavka link create`',
    )
  refuseAbsentTopics(absent)
  const copies = copiesOf(image, link, sources)
  const obstacleOf = await cleanupObstacles(
    ports,
    source,
    related.map(({ name }) => name),
  )
  const planned = await attemptEach(selected, async (topic) => {
    if (copies.has(topic.name))
      throw invalid(`Link ${link.name} has already made it writable. To reverse it again, use a new link name`)
    if (!sources.has(topic.name)) throw invalid('The source does not have it, so it stays writable here')
    const copy = drilled(topic)
    const history = copy === null ? byTopicId.get(topic.id) : historyBeforeDrill(copy, topic)
    const plan = await planOf(ports, source.client, topic, sources.get(topic.name)!, history)
    const obstacle = obstacleOf(topic.name)
    if (obstacle !== null) throw invalid(obstacle)
    return plan
  })
  return { isFirst: own.length === 0, done, earlier: earlierRewinds(image, link), planned }
}

async function applyPlan(command: Command, link: LinkRecord, plan: Plan): Promise<Plan> {
  if (command.request.validateOnly) return plan
  const current = await recounted(command.ports, plan)
  await changeLink(command.ports, link.linkId, current)
  command.changed(`topic ${plan.name} reversed by cluster link ${link.name}`)
  return current
}

/** The client repeats the command by itself if the runner fails, so an earlier attempt may not have been reported. */
function earlierRewinds(image: MetadataImage, link: LinkRecord): LinkRewinds['partitions'] {
  return topicsOf(image, link)
    .filter(({ state }) => state === 'linked')
    .flatMap(partitionsOf)
    .flatMap(({ topic, partition, history: { reversal } }) =>
      reversal?.divergedEndOffset == null
        ? []
        : { topic, partition, offset: reversal.endOffset, records: reversal.divergedEndOffset - reversal.endOffset },
    )
}

function reported({ topic, partition, offset, records }: Omit<Rewind, 'topicId'>): LinkRewinds['partitions'][number] {
  return { topic, partition, offset, records }
}

function abortWarnings(transactionalIds: readonly string[]): string[] {
  return transactionalIds.length === 0
    ? []
    : [`The reversal aborts the open transactions of ${[...new Set(transactionalIds)].join(', ')} in this cluster`]
}

/** After a return, the other cluster still describes the first cutover. Each link raises the epochs. */
function isLatestCutover({ links }: MetadataImage, origin: LinkOrigin): boolean {
  const ownEpoch = links.topics.get(origin.sourceTopicId)?.partitions.get(0)?.firstEpoch ?? -1
  return isCutOver(origin) && origin.partitions[0]!.firstEpoch > ownEpoch
}

function isCutOver({ partitions }: LinkOrigin): boolean {
  return partitions.every(({ cutOffset }) => cutOffset >= 0)
}

/** A group that the source lacks stays a local one, because the failover may have come before its first copy. */
async function sharedGroups<Group extends Pick<FormerGroup, 'group'>>(
  link: LinkRecord,
  { client }: Source,
  groups: readonly Group[],
) {
  const scope = scopeOf(link)
  const selected = groups.filter(({ group }) => scope.group(group.groupId))
  const theirs = new Set(selected.length === 0 ? [] : (await groupsOf(client)).map(({ groupId }) => groupId))
  return selected.filter(({ group }) => theirs.has(group.groupId))
}

/** The topics are read-only by now, so an error must not look like a refusal. */
async function abortLateTransactions(command: Command, names: readonly string[]): Promise<string[]> {
  const aborted = await attempt(() => abortTransactions(command, names))
  if (aborted.ok) return aborted.value
  if (command.request.validateOnly) throw aborted.error
  throw new ClientError(
    `The topics are reversed, but their open transactions were not aborted: ${aborted.error.message}. Repeat the command, which also reports the diverged records`,
  )
}

/** A reversed topic takes no marker, so such a transaction would otherwise commit without its records. */
async function abortTransactions({ ports: { local }, request }: Command, names: readonly string[]): Promise<string[]> {
  const topics = new Set(names)
  const aborted: string[] = []
  for (const { transactionalId } of await listTransactions(local, { stateFilters: ['Ongoing'] })) {
    if (!(await describeTransaction(local, transactionalId)).partitions.some(({ topic }) => topics.has(topic))) continue
    if (!request.validateOnly) await terminateTransaction(local, transactionalId)
    aborted.push(transactionalId)
  }
  return aborted
}
