/** More than one, so that the map shrinks although each call is followed by an insertion. */
const ENTRIES_CHECKED = 2

/**
 * Removes idle entries from a map in constant time and without a timer. Call it before each insertion. An entry that is
 * in use moves to the end, so that it does not hide the entries behind it.
 */
export function dropIdle<K, V>(map: Map<K, V>, isIdle: (value: V) => boolean): void {
  for (let left = Math.min(ENTRIES_CHECKED, map.size); left > 0; left--) {
    const [key, value] = map.entries().next().value!
    map.delete(key)
    if (!isIdle(value)) map.set(key, value)
  }
}
