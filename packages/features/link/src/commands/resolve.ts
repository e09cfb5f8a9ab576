/** Applies the operator's choice to the stopped partitions that offer it. */
import { choicesOf } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import { listed, listTrash, trashDisabledReason } from '@kavka/operations'
import { LINK_CHOICES, ZERO_UUID } from '@kavka/protocol'
import type { LinkChoice, LinkResults } from '@kavka/protocol'
import { changeLink, partitionsOf, topicsOf } from '../link-metadata.ts'
import type { NamedStop } from '../link-metadata.ts'
import { withSource } from '../source/source.ts'
import { reachAgreed } from '../source/stalled-metadata.ts'
import { invalid, linkOf, selectedTopics } from './command.ts'
import type { Command } from './command.ts'
import { uncheckedReaders, watchReaders } from './late-readers.ts'
import { deletedOffsetWarnings, restoreOffsets } from './recopied-offsets.ts'
import { checkRecopy } from './recopy-checks.ts'
import { noteReplacedOffsets } from './replaced-offsets.ts'
import { planRewinds } from './rewind-plan.ts'
import { refuseFullDisks } from './rewind-space.ts'
import { activeReaders, localGroups, refuseReaders, rewindGroups } from './rewound-groups.ts'
import type { Rewind } from './rewound-groups.ts'
import { StoredWarnings } from './stored-warnings.ts'
import type { Origin } from './stored-warnings.ts'

/** A link can be resolved many times, and the advice of an old command no longer applies. */
const REPEATED_WITHIN_MS = 15 * 60_000

export async function resolveStops(command: Command): Promise<LinkResults['resolve']> {
  const { ports, request } = command
  const link = linkOf(command)
  const choice = LINK_CHOICES.find((one) => one === request.choice)
  if (choice === undefined) throw invalid(`The choice must be one of ${LINK_CHOICES.join(', ')}`)
  const { hasEarlierAttempt } = new StoredWarnings(command, link)
  // An earlier attempt of `recopy` can have deleted a selected topic.
  const topics = hasEarlierAttempt
    ? topicsOf(ports.image(), link).filter(({ name }) => request.topics.length === 0 || request.topics.includes(name))
    : selectedTopics(command, link)
  const stopped = stopsWith(command, topics, choice)
  const names = [...new Set(stopped.map(({ topic }) => topic))]
  const stored = new StoredWarnings(command, link, { choice, topic: names.length === 1 ? names[0] : undefined })
  const withEarlier = (warnings: readonly string[]) =>
    stored.withEarlier(warnings, isRepeatedBy(command, stored.origin))
  if (stopped.length === 0) {
    if (hasEarlierAttempt) return { partitions: [], warnings: withEarlier([]) }
    throw invalid(withEarlier([nothingSelected(command, choice)]).join('. '))
  }
  if ((choice === 'retry' || choice === 'recopy') && link.state === 'paused')
    throw invalid(`Link ${link.name} is paused, so it cannot read the source. Run \`kavka link resume ${link.name}\``)
  const plan =
    choice === 'rewind'
      ? await withSource(ports, link, async (source) => {
          await reachAgreed(source, { ports, link, names })
          return planRewinds(command, source, stopped)
        })
      : null
  const rewinds = plan?.rewinds ?? []
  const lateReaders = choice === 'rewind' || choice === 'recopy' ? await watchReaders(command) : null
  const siblings = topics.filter(({ topicId }) => stopped.some((one) => one.topicId === topicId)).flatMap(partitionsOf)
  const ofGroups =
    lateReaders === null ? [] : await noteReplacedOffsets(command, choice === 'recopy' ? siblings : stopped)
  if (choice === 'rewind') {
    await stored.store(ofGroups)
    await prepareRewind(command, rewinds)
  }
  // A running consumer would keep its position in the new topic.
  const recopied = siblings.map(({ topic, topicId, partition }) => ({
    topic,
    topicId,
    partition,
    offset: 0,
    records: Infinity,
  }))
  // Without the source, the stopped copy may be the only one, and a failover must still report the stop.
  if (choice === 'recopy' || choice === 'retry')
    await withSource(ports, link, async (source) => {
      await reachAgreed(source, { ports, link, names: [...names] })
      if (choice === 'recopy') await checkRecopy(link, source, names)
    })
  const groups = choice === 'recopy' ? await refuseReaders(command, recopied) : []
  if (choice === 'skip') await refuseSkipWithReaders(command, stopped)
  const replaced = choice === 'rewind' ? rewinds : choice === 'recopy' ? recopied : []
  const effects = [...(choice === 'recopy' ? await erasureWarnings(command) : (plan?.warnings ?? [])), ...ofGroups]
  await stored.store([...effects, ...deletedOffsetWarnings(groups), ...uncheckedReaders(replaced)])
  if (!request.validateOnly) await applyChoice(command, choice, stopped)
  const runner = choice === 'recopy' && !request.validateOnly ? command.runnerOf(link.linkId) : null
  await runner?.sync('topics')
  const warnings = [
    ...(runner === null ? deletedOffsetWarnings(groups) : await restoreOffsets(command, runner, groups, recopied)),
    ...((await lateReaders?.(replaced)) ?? []),
  ]
  await stored.update([...ofGroups, ...warnings])
  return {
    partitions: stopped.map(reported),
    warnings: withEarlier([...effects, ...warnings, ...unchangedTopics(command, topics, stopped)]),
  }
}

function reported({ topic, partition, stop, choices }: ReturnType<typeof stopsWith>[number]) {
  return { topic, partition, reason: stop.reason, message: stop.message, choices }
}

function isRepeatedBy({ request: { topics } }: Command, current: Origin): (earlier: Origin) => boolean {
  return ({ choice, timeMs, topic }) =>
    choice === current.choice &&
    timeMs > current.timeMs - REPEATED_WITHIN_MS &&
    (topic === undefined || topics.length === 0 || topics.includes(topic))
}

async function prepareRewind(command: Command, rewinds: readonly Rewind[]): Promise<void> {
  await refuseFullDisks(command, rewinds)
  const term = command.request.validateOnly
    ? ZERO_UUID
    : (await command.runnerOf(linkOf(command).linkId).portsInTerm()).term
  await rewindGroups(command, rewinds, term)
}

async function applyChoice(command: Command, choice: LinkChoice, stopped: readonly NamedStop[]): Promise<void> {
  const { ports } = command
  const link = linkOf(command)
  for (const [topicId, records] of Map.groupBy(stopped, (one) => one.topicId)) {
    const partitions = records.map(({ partition, version }) => ({ partition, version }))
    await changeLink(ports, link.linkId, {
      kind: 'resolve',
      topicId,
      choice,
      partitions,
      nowMs: Math.floor(ports.scheduler.wallMs()),
    })
    command.changed(`stop of topic ${records[0]!.topic} in cluster link ${link.name} resolved with ${choice}`)
  }
}

function unchangedTopics(
  { request }: Command,
  selected: readonly LinkedTopic[],
  stopped: readonly NamedStop[],
): string[] {
  const changed = new Set(stopped.map(({ topic }) => topic))
  const names = selected.map(({ name }) => name).filter((name) => !changed.has(name))
  return request.topics.length === 0 || names.length === 0
    ? []
    : [`The command skips these topics, because none of their partitions offers ${request.choice}: ${names.join(', ')}`]
}

function nothingSelected({ request }: Command, choice: LinkChoice): string {
  return `No selected partition has stopped with the choice ${choice}. See \`kavka link status ${request.name}\``
}

function stopsWith({ ports }: Command, topics: readonly LinkedTopic[], choice: LinkChoice) {
  return topics
    .flatMap(partitionsOf)
    .flatMap((one) => (one.state === 'stopped' ? { ...one, choices: choicesOf(ports.image(), one) } : []))
    .filter(({ choices }) => choices.includes(choice))
}

/** The coordinators raise committed offsets to the new log start offset, but a running consumer keeps its position. */
async function refuseSkipWithReaders(command: Command, stopped: readonly NamedStop[]): Promise<void> {
  const emptied = stopped
    .filter(({ stop }) => stop.reason === 'expired')
    .map((one) => ({ ...one, offset: 0, records: Infinity }))
  if (emptied.length === 0) return
  const reading = await activeReaders(command.ports.local, await localGroups(command, emptied, false), emptied)
  if (reading.length > 0)
    throw invalid(
      `Stop the consumers of these groups in this cluster first, because auto.offset.reset could make them skip the records after the expired ones: ${listed(reading)}`,
    )
}

async function erasureWarnings({ ports }: Command): Promise<string[]> {
  const reason = trashDisabledReason(await listTrash(ports.local))
  return reason === null
    ? []
    : [`The command erases the present copy permanently, including any records that the source has lost. ${reason}`]
}
