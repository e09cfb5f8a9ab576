/** prom-client's `process_*` and `nodejs_*` metrics. */
import { opendirSync, statSync } from 'node:fs'
import type { Registry } from 'prom-client'
import type { Scheduler } from '../time.ts'
import { inSlices } from '../time-slices.ts'

/** The names of prom-client gauges that have a counter suffix. promtool rejects such names. */
const MISNAMED = ['nodejs_active_handles_total', 'nodejs_active_requests_total', 'nodejs_active_resources_total']
const OPEN_FILES = 'process_open_fds'
const DESCRIPTORS = '/proc/self/fd'

/** Loading prom-client costs 50 ms and 20 MB, so it is deferred until the first scrape. */
export async function processRegistry(scheduler: Scheduler): Promise<Registry> {
  const { Gauge, Registry, collectDefaultMetrics } = await import('prom-client')
  const registry = new Registry()
  collectDefaultMetrics({ register: registry })
  // Without this, the series would be absent from the first scrapes, until a collection has happened.
  const collections = registry.getSingleMetric('nodejs_gc_duration_seconds')
  if (collections !== undefined && 'zero' in collections)
    for (const kind of ['major', 'minor']) collections.zero({ kind })
  for (const name of MISNAMED) registry.removeSingleMetric(name)
  if (registry.getSingleMetric(OPEN_FILES) === undefined) return registry
  // prom-client lists all file descriptors in one call, and a large node has tens of thousands.
  registry.removeSingleMetric(OPEN_FILES)
  const openFiles = new Gauge({
    name: OPEN_FILES,
    help: 'Number of open file descriptors.',
    registers: [],
    async collect() {
      // At the limit of open files, the listing fails and the previous value stays.
      const count = await inSlices(scheduler, countOpenFiles()).catch(() => null)
      if (count !== null) this.set(count)
    },
  })
  registry.registerMetric(openFiles)
  return registry
}

/** The calls are synchronous, because a hung disk can occupy the thread pool. */
function* countOpenFiles(): Generator<void, number> {
  // Since Linux 6.2, the size of this directory is the number of its entries.
  const { size } = statSync(DESCRIPTORS)
  if (size > 0) return size
  const directory = opendirSync(DESCRIPTORS)
  try {
    // The listing has a descriptor of its own.
    let count = -1
    for (; directory.readSync() !== null; count++) yield
    return count
  } finally {
    directory.closeSync()
  }
}
