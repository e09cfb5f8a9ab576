/** For lists whose length users control. Spreading about 120,000 items into a call overflows the stack. */

export function pushAll<Item>(target: Item[], items: Iterable<Item>): void {
  for (const item of items) target.push(item)
}

/** Like `Math.max(floor, ...values)`. */
export function maxOf(values: Iterable<number>, floor = -Infinity): number {
  let max = floor
  for (const value of values) max = Math.max(max, value)
  return max
}

/** Like `Math.min(...values)`. */
export function minOf(values: Iterable<number>): number {
  let min = Infinity
  for (const value of values) min = Math.min(min, value)
  return min
}
