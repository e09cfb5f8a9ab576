/**
 * Work on a schema can take a second, so every walk is a generator that pauses often. The caller decides what a pause
 * means: `complete` ignores it, and the registry returns to the event loop.
 */
export type Steps<Value> = Generator<void, Value, void>

/** A unit is the work on one element of a schema, which takes a few microseconds. */
const UNITS_PER_STEP = 200

/** All walks share the counter. It only places the pauses, so no result depends on it. */
let units = 0

/** Accounts for work in code that cannot pause. */
export function charge(work: number): void {
  units += work
}

export function isPauseDue(work = 1): boolean {
  units += work
  if (units < UNITS_PER_STEP) return false
  units = 0
  return true
}

export function complete<Value>(steps: Steps<Value>): Value {
  for (;;) {
    const step = steps.next()
    if (step.done) return step.value
  }
}

/** `Array.from` with pauses. */
export function* mapAll<Item, Value>(items: Iterable<Item>, map: (item: Item, index: number) => Value): Steps<Value[]> {
  const values: Value[] = []
  for (const item of items) {
    values.push(map(item, values.length))
    if (isPauseDue()) yield
  }
  return values
}

/** Like `mapAll`, for a function that pauses too. */
export function* walkAll<Item, Value>(
  items: Iterable<Item>,
  walk: (item: Item, index: number) => Steps<Value>,
): Steps<Value[]> {
  const values: Value[] = []
  for (const item of items) {
    values.push(yield* walk(item, values.length))
    if (isPauseDue()) yield
  }
  return values
}

export function* holdsForAll<Item>(items: Iterable<Item>, test: (item: Item) => Steps<boolean>): Steps<boolean> {
  for (const item of items) {
    if (!(yield* test(item))) return false
    if (isPauseDue()) yield
  }
  return true
}

export function* holdsForSome<Item>(items: Iterable<Item>, test: (item: Item) => Steps<boolean>): Steps<boolean> {
  for (const item of items) {
    if (yield* test(item)) return true
    if (isPauseDue()) yield
  }
  return false
}

/** A stable merge sort. Strings are ordered by their UTF-16 code units, as in Java. */
export function* sortedBy<Item>(items: readonly Item[], keyOf: (item: Item) => string | number): Steps<Item[]> {
  if (items.length <= UNITS_PER_STEP) {
    if (isPauseDue(items.length)) yield
    return items.toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : keyOf(a) > keyOf(b) ? 1 : 0))
  }
  const left = yield* sortedBy(items.slice(0, items.length >> 1), keyOf)
  const right = yield* sortedBy(items.slice(items.length >> 1), keyOf)
  const merged: Item[] = []
  let [l, r] = [0, 0]
  while (l < left.length && r < right.length) {
    merged.push((keyOf(right[r] as Item) < keyOf(left[l] as Item) ? right[r++] : left[l++]) as Item)
    if (isPauseDue()) yield
  }
  return merged.concat(left.slice(l), right.slice(r))
}
