/** The client rejects its calls with exceptions. Here they become values, so that no source can stop the broker. */
import { AssertionError, failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'

const CALLS_AT_ONCE = 16

export async function attempt<Value>(call: () => Promise<Value>): Promise<Result<Value, Error>> {
  try {
    return success(await call())
  } catch (error) {
    if (error instanceof AssertionError) throw error
    return failure(error as Error)
  }
}

/** Runs a few calls at a time. The results are in the order of the items. */
export async function attemptEach<Item, Value>(
  items: readonly Item[],
  call: (item: Item) => Promise<Value>,
  callsAtOnce = CALLS_AT_ONCE,
): Promise<[Item, Result<Value, Error>][]> {
  const results: [Item, Result<Value, Error>][] = []
  const queue = items.entries()
  const work = async (): Promise<void> => {
    for (const [index, item] of queue) results[index] = [item, await attempt(() => call(item))]
  }
  await Promise.all(Array.from({ length: callsAtOnce }, work))
  return results
}

export function* chunksOf<Item>(items: readonly Item[], size: number): Generator<Item[]> {
  for (let start = 0; start < items.length; start += size) yield items.slice(start, start + size)
}
