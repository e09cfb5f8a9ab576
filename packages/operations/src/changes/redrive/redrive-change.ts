/** Plans a redrive: counts the dead-letter records of each group, and fixes the offsets at which it ends. */
import type { Consumer } from '@kavka/client'
import { counted, enumerated } from '../../diagnosis/wording.ts'
import type { Change } from '../change.ts'
import type { Effect, Plan, Refusal, Target } from '../plan.ts'
import { existingTopics, topicTarget } from '../topics/existing-topics.ts'
import { NO_READERS, topicReaders } from '../topics/topic-readers.ts'
import type { TopicReaders } from '../topics/topic-readers.ts'
import { groupOf, isLateRecord, originOf } from './dead-letter.ts'
import { isRedriven } from './progress.ts'
import { recordsIn, redriveRanges } from './redrive-ranges.ts'
import type { RangeEnds, RedriveRange } from './redrive-ranges.ts'
import { redrive } from './redrive.ts'
import type { RedriveClients, Redriven, RedriveOptions } from './redrive.ts'

export interface RedriveInput extends RedriveOptions {
  readonly topic: string
  readonly allGroups?: boolean | undefined
}

/** The records of one group and source topic that are not redriven, or all of them with `again`. */
interface Tally {
  readonly group: string | null
  readonly source: string
  count: number
  redriven: number
}

export interface RedriveEvidence {
  readonly targets: readonly Target[]
  readonly until: RangeEnds
  readonly tallies: readonly Tally[]
  /** The groups that read the destination topics. */
  readonly readers: TopicReaders
  /** The groups whose redriven records are still in the topic, as far as the progress names them. */
  readonly redrivenGroups: readonly string[]
}

type Steps = Omit<RedriveInput, 'allGroups'>
/** A redrive reads and writes records, so it needs more than the admin client. */
type Connected = RedriveInput & { readonly clients: RedriveClients }

export const redriveChange: Change<Connected, RedriveEvidence, Steps, Redriven> = {
  async read(client, { topic, to, group, allGroups, again, until, clients }, isShown) {
    const views = await existingTopics(client, [topic, to ?? topic])
    const ranges = await redriveRanges(client, topic, { until, requireStable: false })
    const isCounted = isShown || (group === undefined && allGroups !== true)
    const tallies = isCounted ? await talliesOf(clients.deadLetters, ranges, again === true) : []
    const destinations = tallies.map(({ source }) => to ?? source)
    return {
      targets: views.map(topicTarget),
      until: ranges.map(({ end }) => end),
      tallies,
      readers: isShown && tallies.length > 0 ? await topicReaders(client, destinations) : NO_READERS,
      redrivenGroups: [...new Set(ranges.flatMap(({ progress }) => [...progress.groups.keys()]))],
    }
  },
  plan: planRedrive,
  apply: (_, steps, { clients }) => redrive(steps.topic, steps, clients),
}

function planRedrive(input: RedriveInput, evidence: RedriveEvidence): Plan<RedriveInput, Steps> {
  const { topic, to, group, num, again = false, skipRejected = false } = input
  const { targets, until, readers } = evidence
  const refusals = refusalsOf(input, evidence)
  return {
    summary: `Redrive the dead-letter records of ${group === undefined ? '' : `group ${group} in `}topic ${topic}`,
    targets,
    effects: refusals.length > 0 ? [] : [...effectsOf(input, evidence)],
    unknown: readers.unknown,
    refusals,
    steps: { topic, to, group, num, again, skipRejected, until },
    pinned: { until },
  }
}

function refusalsOf(
  { topic, group, allGroups }: RedriveInput,
  { tallies, redrivenGroups }: RedriveEvidence,
): Refusal[] {
  if (group !== undefined || allGroups === true || tallies.length === 0) return []
  const groups = [...new Set([...tallies.map((one) => one.group), ...redrivenGroups])]
  if (groups.length === 1) return []
  const names = groups.map(
    (one) => `${one ?? 'no group'} (${totalOf(tallies.filter((tally) => tally.group === one))} to send)`,
  )
  const text = `Topic ${topic} holds the dead-letter records of several groups: ${enumerated(names.toSorted())}. Name one group, or the redrive would send the records of all.`
  return [{ code: 'INVALID_REQUEST', text, allowedBy: 'allGroups' }]
}

function* effectsOf(
  { to, group, num = Infinity }: RedriveInput,
  { tallies, readers }: RedriveEvidence,
): Iterable<Effect> {
  const sent = tallies.filter((one) => group === undefined || one.group === group)
  const isLimited = totalOf(sent) > num
  for (const { group: owner, source, count, redriven } of sent) {
    const records = `${counted(Math.min(count, num), 'record')}${owner === null ? '' : ` of group ${owner}`}`
    const repeated = redriven === 0 ? '' : ` Already redriven: ${redriven} of ${count}.`
    const groups = readers.readers.filter(({ topic }) => topic === (to ?? source)).map((one) => one.group)
    const receivers = groups.length === 0 ? '' : `: ${enumerated(groups)}`
    const text = `Sends ${isLimited ? 'up to ' : ''}${records} to topic ${to ?? source}, where every group receives them${receivers}.${repeated}`
    yield { kind: 'repeats', text, count: Math.min(count, num) }
  }
  if (isLimited) yield { kind: 'affects', text: `Stops after ${num} of ${counted(totalOf(sent), 'record')}.` }
  const others = tallies.filter((one) => !sent.includes(one))
  if (others.length === 0) return
  const names = [...new Set(others.map((one) => one.group ?? 'no group'))].toSorted()
  const count = totalOf(others)
  yield { kind: 'affects', text: `Leaves ${counted(count, 'record')} of other groups: ${enumerated(names)}.`, count }
}

function totalOf(tallies: readonly Tally[]): number {
  return tallies.reduce((sum, { count }) => sum + count, 0)
}

async function talliesOf(consumer: Consumer, ranges: readonly RedriveRange[], again: boolean): Promise<Tally[]> {
  const tallies = new Map<string, Tally>()
  for await (const records of recordsIn(consumer, ranges, again)) {
    for (const record of records) {
      const [source, group] = [originOf(record)?.topic, groupOf(record)]
      const isRepeated = isRedriven(ranges[record.partition]!.progress, record)
      if (source === undefined || isLateRecord(record) || (isRepeated && !again)) continue
      const tally = tallies.getOrInsert(JSON.stringify([group, source]), { group, source, count: 0, redriven: 0 })
      tally.count++
      if (isRepeated) tally.redriven++
    }
  }
  return [...tallies.values()]
}
