/** Adds partitions to topics. */
import { createPartitions } from '@kavka/client'
import { counted } from '../../diagnosis/wording.ts'
import type { Change } from '../change.ts'
import type { Effect, Refusal, Target } from '../plan.ts'
import { existingTopics, topicsText, topicTarget } from './existing-topics.ts'
import { batchesOf, NOT_VALIDATED, rejectionOf, sendBatches, VALIDATE_ONLY, validateBatches } from './topic-batches.ts'
import type { BatchOptions, NamedOutcome, Validation } from './topic-batches.ts'
import { NO_READERS, readerEffects, topicReaders } from './topic-readers.ts'
import type { TopicReaders } from './topic-readers.ts'

const INT32_MAX = 2 ** 31 - 1

export interface PartitionAddition extends BatchOptions {
  /** `count` is the new total. */
  readonly topics: readonly ({ readonly name: string } & ({ readonly count: number } | { readonly add: number }))[]
}

interface Expansion {
  readonly name: string
  readonly from: number
  readonly count: number
}

export interface PartitionEvidence {
  readonly targets: readonly Target[]
  readonly expansions: readonly Expansion[]
  readonly readers: TopicReaders
  readonly validation: Validation
}

export const addPartitionsChange: Change<
  PartitionAddition,
  PartitionEvidence,
  readonly Expansion[],
  readonly NamedOutcome[]
> = {
  async read(client, input, isShown) {
    const wanted = new Map(input.topics.map((topic) => [topic.name, topic]))
    const names = [...wanted.keys()]
    const views = await existingTopics(client, names, input)
    const expansions = views.map(({ name, partitions: { length: from } }) => {
      const topic = wanted.get(name)!
      return { name, from, count: Math.min(INT32_MAX, 'count' in topic ? topic.count : from + topic.add) }
    })
    const batches = expansionBatches(expansions.filter(isGrowing))
    const [readers, validation] =
      isShown && batches.length > 0
        ? await Promise.all([
            topicReaders(client, names),
            validateBatches(batches, (batch) => createPartitions(client, batch, VALIDATE_ONLY)),
          ])
        : [NO_READERS, NOT_VALIDATED]
    return { targets: views.map(topicTarget), expansions, readers, validation }
  },

  plan({ continueOnError }, { targets, expansions, readers, validation }) {
    const steps = expansions.filter(isGrowing)
    const rejected = new Set(validation.rejected.map(({ name }) => name))
    const effects = steps.filter(({ name }) => !rejected.has(name)).flatMap((step) => effectsOf(step, readers))
    const failures = validation.rejected.map((outcome) => rejectionOf('add partitions to topic', outcome))
    const isPartial = continueOnError === true && effects.length > 0
    return {
      summary: `Add partitions to ${topicsText(expansions.map(({ name }) => name))}`,
      targets,
      effects: [...effects, ...(isPartial ? failures : []).map(({ text }): Effect => ({ kind: 'affects', text }))],
      unknown: [...readers.unknown, ...validation.unknown],
      refusals: [
        ...expansions.filter(({ from, count }) => count < from).map(shrinkRefusal),
        ...(isPartial ? [] : failures),
      ],
      steps,
    }
  },

  apply: (client, steps, input) =>
    sendBatches(expansionBatches(steps), input, 'Failed to add partitions to topic', (batch, options) =>
      createPartitions(client, batch, options),
    ),
}

function isGrowing({ from, count }: Expansion): boolean {
  return count > from
}

function expansionBatches(expansions: readonly Expansion[]): readonly (readonly Expansion[])[] {
  return batchesOf(expansions, ({ from, count }) => count - from)
}

function shrinkRefusal({ name, from, count }: Expansion): Refusal {
  const text = `Topic ${name} has ${from} partitions and cannot have ${count}: partitions cannot be removed.`
  return { code: 'INVALID_PARTITIONS', text }
}

function effectsOf({ name, from, count }: Expansion, readers: TopicReaders): readonly Effect[] {
  // A key stays if its hash has the same remainder for both counts.
  const percent = Math.round(100 * (1 - greatestCommonDivisor(from, count) / count))
  const added = `Adds ${counted(count - from, 'partition')} to topic ${name}, from ${from} to ${count}. Partitions cannot be removed.`
  const moved = `About ${percent}% of the keys of ${name} move to another partition. Consumers can read their new records before their old ones.`
  const isStreams = readers.readers.some(({ topic, type }) => topic === name && type.toLowerCase() === 'streams')
  const streams = `A streams application with state must be reset, because its state is partitioned like ${name}.`
  return [
    { kind: 'changes', text: added, count: count - from },
    { kind: 'moves', text: moved },
    ...readerEffects(readers, name),
    ...(isStreams ? [{ kind: 'affects', text: streams } as const] : []),
  ]
}

function greatestCommonDivisor(one: number, other: number): number {
  return other === 0 ? one : greatestCommonDivisor(other, one % other)
}
