/** Reads the request body with which Kafka Connect creates a MirrorSourceConnector. */
import { readTextFile } from '@kavka/kernel'
import { UsageError } from '../../usage-error.ts'

interface Connector {
  /** The name of this cluster in the connector's offsets. */
  readonly alias: string
  readonly topicPattern: string
  readonly excludePattern: string
  readonly targetAlias: string
}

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
    topicPattern: pattern('topics'),
    excludePattern: pattern('topics.exclude'),
    targetAlias: setting('target.cluster.alias'),
  }
}

/** MirrorMaker silently skips the names that it takes for its own topics, or for heartbeats from the target. */
export function isSkipped({ targetAlias }: Connector, topic: string): boolean {
  return (
    INTERNAL_NAME.test(topic) || (topic.endsWith('heartbeats') && topic.split('.').slice(0, -1).includes(targetAlias))
  )
}

function configIn(file: string): Readonly<Record<string, unknown>> {
  try {
    return (JSON.parse(readTextFile(file)) as { readonly config?: Record<string, unknown> } | null)?.config ?? {}
  } catch (error) {
    // The message of a syntax error quotes the file, which can contain passwords.
    const cause = error instanceof SyntaxError ? 'it is not valid JSON' : (error as Error).message
    throw new UsageError(`kavka: cannot read ${file}: ${cause}`)
  }
}
