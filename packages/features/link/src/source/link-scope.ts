/** Which topics and groups a link copies. RE2 matches in linear time, so no pattern can stall the broker. */
import { RE2JS } from 're2js'
import type { LinkRecord } from '@kavka/protocol'
import { listAsPattern } from './pattern-names.ts'

export interface LinkScope {
  topic(name: string): boolean
  group(groupId: string): boolean
}

/** Throws for an invalid pattern. */
export function scopeOf({ topicPattern, excludePattern, groupPattern }: LinkRecord): LinkScope {
  const topics = RE2JS.compile(listAsPattern(topicPattern))
  const excluded = RE2JS.compile(listAsPattern(excludePattern))
  // Unlike a topic name, a group ID can contain a comma.
  const groups = [...new Set([listAsPattern(groupPattern), groupPattern])].map((one) =>
    RE2JS.compile(one, RE2JS.DOTALL),
  )
  return {
    topic: (name) => !name.startsWith('__') && topics.matches(name) && !excluded.matches(name),
    // The empty ID is the default of Java consumers before Kafka 2.2.
    group: (groupId) => groupPattern !== '' && groups.some((one) => one.matches(groupId)),
  }
}
