/**
 * The processor graph of a streams group (KIP-1331), which StreamsGroupDescribe returns on request. Kafka needs a
 * plug-in to store it. Kavka keeps it in the coordinator's memory, and a new coordinator asks a member for it again.
 */
import type { TopologyDescription } from '../../streams-groups-api.ts'
import { contentBytes } from '../group-bytes.ts'

/** The estimate counts two bytes per character, so this admits 4 MiB of text. */
export const DESCRIPTION_BYTES_MAX = 8 * 1024 * 1024
/** A client can have the feature turned off, so a request for the description may have no effect. */
const REQUEST_INTERVAL_MS = 30_000

export class StoredDescription {
  #value: TopologyDescription | null = null
  #bytes = 0
  /** Monotonic time. */
  #nextRequestMs = -Infinity

  get value(): TopologyDescription | null {
    return this.#value
  }

  get bytes(): number {
    return this.#bytes
  }

  /** Returns true if the member whose heartbeat is being handled should send the description. */
  request(nowMs: number): boolean {
    if (nowMs < this.#nextRequestMs) return false
    this.#nextRequestMs = nowMs + REQUEST_INTERVAL_MS
    return true
  }

  /** Returns false if the description is too large. It is not requested again in either case. */
  store(description: TopologyDescription): boolean {
    const bytes = contentBytes(description)
    this.#nextRequestMs = Infinity
    if (bytes > DESCRIPTION_BYTES_MAX) return false
    this.#value = withoutTags(description)
    this.#bytes = bytes
    return true
  }
}

/** Unknown tagged fields are views of the request frame, which must not be retained. */
function withoutTags(description: TopologyDescription): TopologyDescription {
  const text = JSON.stringify(description, (key, value: unknown) => (key === 'unknownTags' ? undefined : value))
  return JSON.parse(text) as TopologyDescription
}
