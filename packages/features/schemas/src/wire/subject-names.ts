/** The subject name strategies, which map a topic and a schema to the subject that the schema is registered under. */
import type { RecordPart } from './wire-format.ts'

export const SUBJECT_NAME_STRATEGIES = ['TopicNameStrategy', 'RecordNameStrategy', 'TopicRecordNameStrategy'] as const

export type SubjectNameStrategy = (typeof SUBJECT_NAME_STRATEGIES)[number]

const CLASS_PREFIX = 'io.confluent.kafka.serializers.subject.'
const REST_PROXY_NAMES = ['TOPIC_NAME', 'RECORD_NAME', 'TOPIC_RECORD_NAME']

/** Accepts Confluent's class name, the short class name, or the REST Proxy's name (`TOPIC_NAME`). */
export function parseSubjectNameStrategy(text: string): SubjectNameStrategy | null {
  const matches = (name: string, index: number): boolean =>
    text === name || text === CLASS_PREFIX + name || text === REST_PROXY_NAMES[index]
  return SUBJECT_NAME_STRATEGIES.find(matches) ?? null
}

/** Returns null if the strategy needs a record name and the schema has none. */
export function subjectName(
  strategy: SubjectNameStrategy,
  topic: string,
  part: RecordPart,
  recordName: string | null,
): string | null {
  if (strategy === 'TopicNameStrategy') return `${topic}-${part}`
  if (recordName === null) return null
  return strategy === 'RecordNameStrategy' ? recordName : `${topic}-${recordName}`
}
