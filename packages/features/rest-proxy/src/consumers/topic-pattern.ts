import { REST_PROXY_STATE_TOPIC } from '@kavka/protocol'
import { RE2JS } from 're2js'
import { RestCode, RestError } from '../requests/rest-error.ts'

/** As in Java, the pattern must match the whole name. RE2 matches in linear time, whatever the pattern. */
export function topicMatcher(pattern: string): (topic: string) => boolean {
  try {
    const compiled = RE2JS.compile(pattern)
    return (topic) => topic !== REST_PROXY_STATE_TOPIC && compiled.matches(topic)
  } catch (error) {
    throw new RestError(RestCode.INVALID_FIELD, `topic_pattern: ${(error as Error).message}`)
  }
}
