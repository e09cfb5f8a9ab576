/** The topic settings of schema validation. They have no default, so DescribeConfigs lists only those that are set. */
import { failure, success } from '../result.ts'
import { boolean, key } from './config-key.ts'
import type { ConfigKey } from './config-key.ts'

type Part = 'key' | 'value'

const STRATEGIES = ['TopicNameStrategy', 'RecordNameStrategy', 'TopicRecordNameStrategy'] as const
const CLASS_PREFIX = 'io.confluent.kafka.serializers.subject.'

/** How a topic validates its keys or its values. */
export interface SchemaRule {
  readonly strategy: (typeof STRATEGIES)[number]
  readonly checksPayload: boolean
}

export type SchemaRules = Readonly<Record<Part, SchemaRule | null>>

function flag(name: string, doc: string): ConfigKey<boolean | null> {
  return { ...boolean(name, { scope: 'topic', doc }), default: null, format: (value) => value?.toString() ?? null }
}

function strategyOf(text: string | undefined): SchemaRule['strategy'] | undefined {
  return STRATEGIES.find((name) => text?.trim() === name || text?.trim() === CLASS_PREFIX + name)
}

/** The value keeps its spelling, so that tools that compare it with their own see no drift. */
function strategy(name: string, doc: string): ConfigKey<string | null> {
  return key<string | null>(
    name,
    'STRING',
    { scope: 'topic', default: null, doc },
    `one of ${STRATEGIES.join(', ')}`,
    (value) => value,
    (text) =>
      strategyOf(text) === undefined
        ? failure(`String must be one of: ${STRATEGIES.join(', ')}, optionally after ${CLASS_PREFIX}`)
        : success(text.trim()),
  )
}

const idDoc = (part: Part): string =>
  `If true, the broker rejects a record whose ${part} has no schema ID that is registered under the subject.`
const payloadDoc = (part: Part): string =>
  `If true, the broker checks the schema ID of each ${part}, and also that the ${part} decodes with that schema.`
const strategyDoc = (part: Part): string =>
  `Selects the subject for the validation of ${part}s. Unset means TopicNameStrategy. Confluent's full class names are accepted.`
const aliasDoc = (setting: string): string => `Redpanda's name for confluent.${setting}.`

export const schemaValidationKeys = {
  confluentKeySchemaValidation: flag('confluent.key.schema.validation', idDoc('key')),
  confluentKeySubjectNameStrategy: strategy('confluent.key.subject.name.strategy', strategyDoc('key')),
  confluentValueSchemaValidation: flag('confluent.value.schema.validation', idDoc('value')),
  confluentValueSubjectNameStrategy: strategy('confluent.value.subject.name.strategy', strategyDoc('value')),
  kavkaKeySchemaPayloadValidation: flag('kavka.key.schema.payload.validation', payloadDoc('key')),
  kavkaValueSchemaPayloadValidation: flag('kavka.value.schema.payload.validation', payloadDoc('value')),
  redpandaKeySchemaIdValidation: flag('redpanda.key.schema.id.validation', aliasDoc('key.schema.validation')),
  redpandaKeySubjectNameStrategy: strategy('redpanda.key.subject.name.strategy', aliasDoc('key.subject.name.strategy')),
  redpandaValueSchemaIdValidation: flag('redpanda.value.schema.id.validation', aliasDoc('value.schema.validation')),
  redpandaValueSubjectNameStrategy: strategy(
    'redpanda.value.subject.name.strategy',
    aliasDoc('value.subject.name.strategy'),
  ),
} as const

type Overrides = ReadonlyMap<string, string>

function strategiesOf(overrides: Overrides, part: Part): (SchemaRule['strategy'] | undefined)[] {
  return ['confluent', 'redpanda'].map((vendor) => strategyOf(overrides.get(`${vendor}.${part}.subject.name.strategy`)))
}

/** Returns null if a topic with these overrides validates nothing. */
export function schemaRulesOf(overrides: Overrides): SchemaRules | null {
  if (overrides.size === 0) return null
  const isTrue = (name: string): boolean => overrides.get(name)?.trim().toLowerCase() === 'true'
  const ruleOf = (part: Part): SchemaRule | null => {
    const checksPayload = isTrue(`kavka.${part}.schema.payload.validation`)
    const checksId = isTrue(`confluent.${part}.schema.validation`) || isTrue(`redpanda.${part}.schema.id.validation`)
    const [confluent, redpanda] = strategiesOf(overrides, part)
    return checksId || checksPayload ? { strategy: confluent ?? redpanda ?? 'TopicNameStrategy', checksPayload } : null
  }
  const rules = { key: ruleOf('key'), value: ruleOf('value') }
  return rules.key === null && rules.value === null ? null : rules
}

/** Returns an error message if the overrides conflict with each other, or else null. */
export function contradictionInSchemaValidation(overrides: Overrides): string | null {
  if (overrides.size === 0) return null
  for (const part of ['key', 'value'] as const) {
    const [confluent, redpanda] = strategiesOf(overrides, part)
    if (confluent === undefined || redpanda === undefined || confluent === redpanda) continue
    return `confluent.${part}.subject.name.strategy (${confluent}) and redpanda.${part}.subject.name.strategy (${redpanda}) differ. Set only one of them.`
  }
  const isDeadLetterTopic = overrides.get('errors.deadletterqueue.group.enable')?.trim().toLowerCase() === 'true'
  return isDeadLetterTopic && schemaRulesOf(overrides) !== null
    ? 'Schema validation cannot be combined with errors.deadletterqueue.group.enable=true, because it would reject dead-letter records.'
    : null
}
