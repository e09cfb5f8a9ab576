/** Creates topics. */
import { createTopics } from '@kavka/client'
import type { NewTopic } from '@kavka/client'
import { ErrorCode, unifiedTopicName } from '@kavka/protocol'
import { counted } from '../../diagnosis/wording.ts'
import type { Change } from '../change.ts'
import { expandedSettings, withUnit } from './expanded-settings.ts'
import type { Effect, Refusal } from '../plan.ts'
import { topicsText } from './existing-topics.ts'
import { minIsrEffects } from './min-isr.ts'
import { batchesOf, NOT_VALIDATED, rejectionOf, sendBatches, VALIDATE_ONLY, validateBatches } from './topic-batches.ts'
import type { BatchOptions, NamedOutcome, Validation } from './topic-batches.ts'

export interface TopicCreation extends BatchOptions {
  /** Settings can have units, such as `7d`. */
  readonly topics: readonly NewTopic[]
  readonly ifNotExists?: boolean | undefined
}

export interface CreatedTopic extends NamedOutcome {
  /** The topic was skipped because of `ifNotExists`. */
  readonly exists: boolean
  readonly numPartitions: number
  readonly replicationFactor: number
}

interface CreationEvidence extends Validation {
  /** By topic. The controller supplies the default. */
  readonly factors?: ReadonlyMap<string, number>
}

export const createTopicsChange: Change<TopicCreation, CreationEvidence, readonly NewTopic[], readonly CreatedTopic[]> =
  {
    async read(client, { topics }, isShown) {
      if (!isShown) return NOT_VALIDATED
      const factors = new Map<string, number>()
      const validation = await validateBatches(topicBatches(expanded(topics)), async (batch) => {
        const results = await createTopics(client, batch, VALIDATE_ONLY)
        for (const { name, replicationFactor } of results) factors.set(name, replicationFactor)
        return results
      })
      return { ...validation, factors }
    },

    plan({ topics, ifNotExists, continueOnError }, { rejected, unknown, factors }) {
      const steps = expanded(topics)
      const skipped = new Set(rejected.map(({ name }) => name))
      const effects = steps
        .filter(({ name }) => !skipped.has(name))
        .flatMap((topic) => [
          effectOf(topic),
          ...minIsrEffects(
            topic.name,
            topic.configs ?? {},
            topic.replicationFactor ?? factors?.get(topic.name) ?? null,
          ),
        ])
      const failures = rejected
        .filter(({ errorCode }) => errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS || ifNotExists !== true)
        .map((outcome) => rejectionOf('create topic', outcome))
      const isPartial = continueOnError === true && effects.length > 0
      return {
        summary: `Create ${topicsText(topics.map(({ name }) => name))}`,
        targets: [],
        effects: [...effects, ...(isPartial ? failures : []).map(({ text }): Effect => ({ kind: 'affects', text }))],
        unknown,
        refusals: [...(isPartial ? [] : failures), ...(continueOnError === true ? [] : collisions(topics))],
        steps,
      }
    },

    apply: (client, steps, input) =>
      sendBatches(topicBatches(steps), input, 'Failed to create topic', async (batch, options) =>
        (await createTopics(client, batch, options)).map((result) => {
          const exists = result.errorCode === ErrorCode.TOPIC_ALREADY_EXISTS && input.ifNotExists === true
          return { ...result, exists, errorCode: exists ? ErrorCode.NONE : result.errorCode }
        }),
      ),
  }

function expanded(topics: readonly NewTopic[]): readonly NewTopic[] {
  return topics.map((topic) => ({ ...topic, configs: expandedSettings(topic.configs ?? {}) }))
}

/** The controller compares the new names only within one batch. */
function collisions(topics: readonly NewTopic[]): readonly Refusal[] {
  const groups = Map.groupBy(
    topics.map(({ name }) => name),
    unifiedTopicName,
  )
  return [...groups.values()]
    .filter((names) => names.length > 1)
    .map((names) => ({
      code: 'INVALID_TOPIC_EXCEPTION',
      text: `Cannot create topics ${names.join(' and ')}: names must differ in more than dots and underscores.`,
    }))
}

function topicBatches(topics: readonly NewTopic[]): readonly (readonly NewTopic[])[] {
  return batchesOf(topics, ({ partitions, assignment }) => Math.max(1, partitions ?? assignment?.length ?? 1))
}

function effectOf({ name, partitions, replicationFactor, configs = {} }: NewTopic): Effect {
  const properties = [
    partitions === undefined ? 'the default number of partitions' : counted(partitions, 'partition'),
    replicationFactor === undefined ? 'the default replication factor' : `replication factor ${replicationFactor}`,
    ...Object.entries(configs).map(([key, value]) => `${key}=${withUnit(key, value)}`),
  ]
  return { kind: 'creates', text: `Creates topic ${name} with ${properties.join(', ')}.` }
}
