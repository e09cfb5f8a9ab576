/**
 * The ID of a server-sent event holds the next offset of every partition, as in `Zm9vYmFy:12,,7`. It is the whole state
 * of a stream, so the stream can resume on any node. The prefix is the start of the topic ID.
 */
import { RestCode, RestError } from '../requests/rest-error.ts'

/** By partition. A partition that the stream does not read has no offset. */
export type Offsets = readonly (number | undefined)[]

const TOPIC_ID_LENGTH = 8

export function eventIdOf(topicId: string, offsets: Offsets): string {
  return `${topicId.slice(0, TOPIC_ID_LENGTH)}:${offsets.join(',')}`
}

/** Returns no offsets if the ID belongs to an earlier topic with the same name. */
export function offsetsIn(eventId: string, topicId: string): Offsets {
  const [prefix = '', list, ...rest] = eventId.split(':')
  const offsets = list?.split(',') ?? ['invalid']
  if (prefix.length !== TOPIC_ID_LENGTH || rest.length > 0 || !offsets.every((offset) => /^\d{0,15}$/.test(offset)))
    throw new RestError(RestCode.BAD_REQUEST, 'Last-Event-ID is not the ID of an event from this API')
  return topicId.startsWith(prefix) ? offsets.map((offset) => (offset === '' ? undefined : Number(offset))) : []
}
