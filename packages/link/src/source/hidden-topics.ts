/** A list of all topics omits those that the link may not describe, as if the source had deleted them. */
import { ErrorCode } from '@kavka/protocol'
import type { Source } from './source.ts'

export async function hiddenAmong(source: Source, names: readonly string[]): Promise<string[]> {
  if (names.length === 0) return []
  const topics = await source.topics(names)
  return names.filter((name) => topics.get(name)?.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
}
