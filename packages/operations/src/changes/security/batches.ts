/** The controller and the brokers process a request in one step, and a long step delays their heartbeats. */
const ENTRIES_PER_REQUEST = 500

/** Only the first batch can be short, so the last entries are sent together. */
export function batchesOf<Entry>(entries: readonly Entry[], size = ENTRIES_PER_REQUEST): readonly (readonly Entry[])[] {
  const batches: Entry[][] = []
  for (let end = entries.length; end > 0; end -= size) batches.unshift(entries.slice(Math.max(0, end - size), end))
  return batches
}
