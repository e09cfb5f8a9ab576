/** Applies the operator's choice to the stopped or different partitions that offer it. */
import { groupBy, listed, listTrash, trashDisabledReason } from '@kavka/client'
import { choicesOf } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import { LINK_CHOICES, topicPartitionName, ZERO_UUID } from '@kavka/protocol'
import type { LinkChoice, LinkResults } from '@kavka/protocol'
import { changeLink, partitionsOf, topicsOf } from '../link-metadata.ts'
import type { NamedPartition } from '../link-metadata.ts'
import { uncopyableAmong } from '../source/hidden-topics.ts'
import { scopeOf } from '../source/link-scope.ts'
import { withSource } from '../source/source.ts'
import { stopOf } from '../status/link-status.ts'
import { invalid, linkOf, selectedTopics } from './command.ts'
import type { Command } from './command.ts'
import { uncheckedReaders, watchReaders } from './late-readers.ts'
import { planRewinds } from './rewind-plan.ts'
import { refuseFullDisks } from './rewind-space.ts'
import { activeReaders, localGroups, refuseReaders, rewindGroups } from './rewound-groups.ts'
import { StoredWarnings } from './stored-warnings.ts'

/** A link can be resolved many times, and the advice of an old command no longer applies. */
const REPEATED_WITHIN_MS = 15 * 60_000

export async function resolveStops(command: Command): Promise<LinkResults['resolve']> {
  const { ports, request } = command
  const link = linkOf(command)
  const choice = LINK_CHOICES.find((one) => one === request.choice)
  if (choice === undefined) throw invalid(`The choice must be one of ${LINK_CHOICES.join(', ')}`)
  const stored = new StoredWarnings(command, link)
  // An earlier attempt of `recopy` can have deleted a selected topic.
  const topics = stored.hasEarlierAttempt
    ? topicsOf(ports.image(), link).filter(({ name }) => request.topics.length === 0 || request.topics.includes(name))
    : selectedTopics(command, link)
  const stopped = stopsWith(command, topics, choice)
  const sinceMs = stored.origin.timeMs - REPEATED_WITHIN_MS
  const withEarlier = (warnings: readonly string[]): string[] =>
    stored.withEarlier(warnings, ({ action, timeMs }) => action === 'resolve' && timeMs > sinceMs)
  if (stopped.length === 0) {
    if (stored.hasEarlierAttempt) return { partitions: [], warnings: withEarlier([]) }
    const condition =
      choice === 'accept' ? 'is copying after a failed verification' : `has stopped with the choice ${choice}`
    const text = `No selected partition ${condition}. See \`kavka link status ${link.name}\``
    throw invalid(withEarlier([text]).join('. '))
  }
  if ((choice === 'retry' || choice === 'recopy') && link.state === 'paused')
    throw invalid(`Link ${link.name} is paused, so it cannot read the source. Run \`kavka link resume ${link.name}\``)
  const plan =
    choice === 'rewind' ? await withSource(ports, link, (source) => planRewinds(command, source, stopped)) : null
  const rewinds = plan?.rewinds ?? []
  const lateReaders = choice === 'rewind' || choice === 'recopy' ? await watchReaders(command) : null
  if (choice === 'rewind') {
    await refuseFullDisks(
      command,
      rewinds.map((one) => (one.restarts ? { ...one, offset: 0 } : one)),
    )
    const term = request.validateOnly ? ZERO_UUID : (await command.runnerOf(link.linkId).portsInTerm()).term
    await rewindGroups(command, rewinds, term)
  }
  // A running consumer would keep its position in the new topic.
  const recopied = topics
    .filter(({ topicId }) => stopped.some((one) => one.topicId === topicId))
    .flatMap(partitionsOf)
    .map(({ topic, topicId, partition }) => ({ topic, topicId, partition, offset: 0, records: Infinity }))
  // Without the source, the stopped copy may be the only one, and a failover must still report the stop.
  if (choice === 'recopy' || choice === 'retry') await withSource(ports, link, (source) => source.reachFresh())
  if (choice === 'recopy') await refuseDenied(command, stopped)
  if (choice === 'recopy') await refuseUnselected(command, stopped)
  if (choice === 'recopy') await refuseReaders(command, recopied)
  if (choice === 'skip') await refuseSkipWithReaders(command, stopped)
  const replaced = choice === 'rewind' ? rewinds : choice === 'recopy' ? recopied : []
  const effects = choice === 'recopy' ? await erasureWarnings(command) : (plan?.warnings ?? [])
  await stored.store([...effects, ...uncheckedReaders(replaced)])
  const restarts = new Map(rewinds.filter((one) => one.restarts).map((one) => [topicPartitionName(one), one.offset]))
  for (const [topicId, records] of groupBy(request.validateOnly ? [] : stopped, (one) => one.topicId)) {
    const partitions = records.map(({ topic, partition, version }) => ({
      partition,
      version,
      restartOffset: restarts.get(topicPartitionName({ topic, partition })),
    }))
    await changeLink(ports, link.linkId, {
      kind: 'resolve',
      topicId,
      choice,
      partitions,
      nowMs: Math.floor(ports.scheduler.wallMs()),
    })
    command.changed(`stop of topic ${records[0]!.topic} in cluster link ${link.name} resolved with ${choice}`)
  }
  if (choice === 'recopy' && !request.validateOnly) await command.runnerOf(link.linkId).sync('topics')
  const warnings = (await lateReaders?.(replaced)) ?? []
  await stored.update(warnings)
  return {
    partitions: stopped.map(({ topic, partition, stop }) => ({ topic, partition, ...stop })),
    warnings: withEarlier([...effects, ...warnings]),
  }
}

function stopsWith(command: Command, topics: readonly LinkedTopic[], choice: LinkChoice) {
  return topics
    .filter(({ state }) => state === 'linked')
    .flatMap(partitionsOf)
    .flatMap((record) => {
      const stop = stopOf(command.ports.image(), record) ?? differenceOf(command, record)
      return stop?.choices.includes(choice) === true ? [{ ...record, stop }] : []
    })
}

/** A `recopy` without topics is meant for the stops, and must not delete a running copy too. */
function differenceOf({ ports, request }: Command, record: NamedPartition) {
  return record.difference === '' || (request.choice === 'recopy' && request.topics.length === 0)
    ? null
    : ({ reason: 'different', message: record.difference, choices: choicesOf(ports.image(), record) } as const)
}

async function refuseDenied(command: Command, stopped: readonly NamedPartition[]): Promise<void> {
  const names = [...new Set(stopped.map(({ topic }) => topic))]
  const denied = await withSource(command.ports, linkOf(command), (source) => uncopyableAmong(source, names))
  if (denied.length > 0)
    throw invalid(
      `The link's principal lacks Read or DescribeConfigs on these topics in the source, so it could not copy them again: ${listed(denied)}. Grant both. To abandon a copy, fail it over and delete it`,
    )
}

/** A topic stays linked when the patterns change, but the link creates only the topics that they select. */
async function refuseUnselected(command: Command, stopped: readonly NamedPartition[]): Promise<void> {
  const link = linkOf(command)
  const scope = scopeOf(link)
  const unselected = [...new Set(stopped.map(({ topic }) => topic))].filter((name) => !scope.topic(name))
  if (unselected.length === 0) return
  const sources = await withSource(command.ports, link, (source) => source.topics('all'))
  const names = unselected.filter((name) => sources.has(name))
  if (names.length > 0)
    throw invalid(
      `Link ${link.name} would not copy these topics again, because its patterns do not select them: ${listed(names)}. Change the patterns with \`kavka link set ${link.name}\`. To abandon a copy, fail it over and delete it`,
    )
}

/** The coordinators raise committed offsets to the new log start offset, but a running consumer keeps its position. */
async function refuseSkipWithReaders(command: Command, stopped: readonly NamedPartition[]): Promise<void> {
  const emptied = stopped
    .filter(({ stopReason }) => stopReason === 'expired')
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
