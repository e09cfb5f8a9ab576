/**
 * Serves the groups of one request concurrently. They start in time slices, because a lag exporter names thousands of
 * groups at once.
 */
import { TimeSlicer } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'

export async function eachGroup<Group, Result>(
  scheduler: Scheduler,
  groups: Iterable<Group>,
  serve: (group: Group) => Promise<Result>,
): Promise<Result[]> {
  const slicer = new TimeSlicer(scheduler)
  const results: Promise<Result>[] = []
  for (const group of groups) {
    const result = serve(group)
    results.push(result)
    // `Promise.all` reports a failure only after the last slice. Until then, it must not count as unhandled.
    result.catch(() => {})
    if (slicer.isOver) await slicer.next()
  }
  return Promise.all(results)
}
