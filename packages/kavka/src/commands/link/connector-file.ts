/** Reads the request body with which Kafka Connect creates a MirrorSourceConnector. */
import { readFailureOf, readTextFile } from '@kavka/kernel'
import { UsageError } from '../../usage-error.ts'

interface Connector {
  /** The name of this cluster in the connector's offsets. */
  readonly alias: string
  /** Null if `topics` has a pattern. */
  readonly topics: readonly string[] | null
  readonly topicPattern: string
  readonly excludePattern: string
  readonly targetAlias: string
}

const LITERAL = /^(?:[\w-]|\[\.]|\\\.)+$/
const INTERNAL_NAME = /^(\..*|mm2.*\.internal|.*\.checkpoints\.internal)$/

export function readConnector(file: string): Connector {
  const config = configIn(file)
  const setting = (name: string): string => {
    const value = config[name]
    if (typeof value !== 'string') throw new UsageError(`kavka: ${file} lacks the string "${name}" in "config"`)
    return value.trim()
  }
  // Kafka splits a list at every comma, also inside an expression.
  const pattern = (name: string): string => setting(name).replaceAll(/\s*,\s*/g, '|')
  return {
    alias: setting('source.cluster.alias'),
    topics: namesIn(pattern('topics')),
    topicPattern: pattern('topics'),
    excludePattern: pattern('topics.exclude'),
    targetAlias: setting('target.cluster.alias'),
  }
}

/** `selected` are the existing topics that the connector matches. Nothing would check a later one. */
export function selectionObstacles(connector: Connector, selected: readonly string[]): string[] {
  const skipped = selected
    .filter((topic) => isSkipped(connector, topic))
    .map((topic) => `Topic ${topic} has a name that MirrorMaker skips. Exclude it, and copy it in another way`)
  if (connector.topics !== null) return [...skipped, ...absentTopics(connector, selected)]
  const list = selected.toSorted().join().replaceAll('.', '[.]')
  return [
    ...skipped,
    `The connector's topics have a pattern or an unescaped dot, which can match topics that are created later. Their records can be lost or circulate between the clusters. Replace it with "topics": "${list}"`,
  ]
}

export function absentTopics({ topics }: Connector, selected: readonly string[]): string[] {
  const existing = new Set(selected)
  return (topics ?? [])
    .filter((topic) => !existing.has(topic))
    .map((topic) => `Topic ${topic} is in the connector's "topics", but is excluded or does not exist in this cluster`)
}

/** A dot is a pattern too, unless it is escaped. */
function namesIn(pattern: string): string[] | null {
  const entries = pattern.split('|').filter(Boolean)
  return entries.every((entry) => LITERAL.test(entry)) ? entries.map((entry) => entry.replaceAll(/[[\]\\]/g, '')) : null
}

/** MirrorMaker silently skips the names that it takes for its own topics, or for heartbeats from the target. */
function isSkipped({ targetAlias }: Connector, topic: string): boolean {
  return (
    INTERNAL_NAME.test(topic) || (topic.endsWith('heartbeats') && topic.split('.').slice(0, -1).includes(targetAlias))
  )
}

function configIn(file: string): Readonly<Record<string, unknown>> {
  try {
    return (JSON.parse(readTextFile(file)) as { readonly config?: Record<string, unknown> } | null)?.config ?? {}
  } catch (error) {
    // The message of a syntax error quotes the file, which can contain passwords.
    const cause = error instanceof SyntaxError ? 'it is not valid JSON' : readFailureOf(error)
    throw new UsageError(`kavka: cannot read ${file}: ${cause}`)
  }
}
