import { readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

export interface Session {
  readonly name: string
  readonly file: string
  /** The cluster that the session needs: none, one without an authorizer, or one with an authorizer. */
  readonly cluster: 'none' | 'open' | 'guarded'
  /** The APIs that the session requires, listed after `needs` on its first line. */
  readonly needsApis: readonly string[]
}

/** Sessions of commands that follow Kafka 4.4. Record them with `KAFKA_VERSION=4.4.0`. */
export const KAFKA_4_4_SESSIONS = ['alone/cluster', 'alone/perf-tests', 'alone/share-groups', 'alone/streams-groups']

const clusters = { alone: 'none', cluster: 'open', guarded: 'guarded' } as const

/** Additional broker settings for both sides. Unauthenticated clients have full access. */
export const propertiesOf: Readonly<Record<Exclude<Session['cluster'], 'none'>, Readonly<Record<string, string>>>> = {
  open: {},
  guarded: {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  },
}

/**
 * Returns the recorded transcripts. Transcripts in `alone/` need no cluster. Transcripts in `cluster/` need a fresh
 * three-node cluster. Transcripts in `guarded/` need a cluster with an authorizer.
 */
export function sessions(): Session[] {
  return (['alone', 'cluster', 'guarded'] as const).flatMap((kind) => {
    const folder = fileURLToPath(new URL(`sessions/${kind}/`, import.meta.url))
    return readdirSync(folder)
      .filter((name) => name.endsWith('.txt'))
      .toSorted()
      .map((name) => ({
        name: `${kind}/${name.slice(0, -'.txt'.length)}`,
        file: `${folder}${name}`,
        cluster: clusters[kind],
        needsApis: needsOf(`${folder}${name}`),
      }))
  })
}

function needsOf(file: string): string[] {
  return /^needs (.*)/.exec(readFileSync(file, 'utf8'))?.[1]!.split(' ') ?? []
}
