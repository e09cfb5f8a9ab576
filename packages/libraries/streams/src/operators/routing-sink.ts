import { inspect } from 'node:util'

import { topicNameProblem } from '@kavka/protocol'

import type { Forward } from './operator.ts'
import { sink } from './sink.ts'
import type { Callback } from './stateless.ts'
import type { TaskOperator } from './task-services.ts'
import type { SerdePair } from './typed-store.ts'
import { userResult } from './user-result.ts'

/** Records choose the names, so their number has no other limit. */
const CACHED_SINKS_MAX = 1_000

/** Writes each record to the topic that `choose` returns. The `listed` topics are checked before the start. */
export function routingSink(choose: Callback, serdes: SerdePair, listed: readonly string[] | undefined): TaskOperator {
  return (context) => {
    const sinks = new Map<string, Forward>()
    const open = (topic: string): Forward => {
      const problem = problemOf(topic, context.applicationId, listed)
      if (problem !== null) throw new RangeError(`Cannot write to topic ${inspect(topic)}. ${problem}`)
      if (sinks.size >= CACHED_SINKS_MAX) sinks.clear()
      const opened = sink(context, topic, serdes, false)
      sinks.set(topic, opened)
      return opened
    }
    return (key, value, timestamp) => {
      const topic = userResult(choose(key, value, { timestamp, headers: context.headers }))
      if (typeof topic !== 'string') throw new TypeError(`The callback must return a topic name, not ${inspect(topic)}`)
      const send = sinks.get(topic) ?? open(topic)
      if (listed === undefined) context.checkOutputTopic(topic)
      send(key, value, timestamp)
    }
  }
}

function problemOf(topic: string, applicationId: string, listed: readonly string[] | undefined): string | null {
  if (listed !== undefined) return listed.includes(topic) ? null : 'The topics option of to() does not list it'
  const isInternal = topic.startsWith(`${applicationId}-`) && /-(?:changelog|repartition)$/.test(topic)
  return isInternal ? 'The name is reserved for the internal topics of the application' : topicNameProblem(topic)
}
