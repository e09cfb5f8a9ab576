import { statSync } from 'node:fs'
import { eventually } from '../../../support/process/eventually.ts'
import { writeByKey } from '../load/keyed-load.ts'
import { bothSides } from '../measurement.ts'
import type { Measurement } from '../measurement.ts'
import { segmentsOf } from '../page-cache.ts'
import { withServerUsage } from '../server-usage.ts'

const KEYS = 5_000
const VALUE_BYTES = 1_000
const SEGMENT_BYTES = 16 * 2 ** 20
const CLEANED_MS_MAX = 300_000

/** Writes a compacted topic and waits until the cleaner has reduced it to roughly the latest value per key. */
export const compacted: Measurement = {
  name: 'compacted',
  group: 'Log compaction',
  phase: 'own',
  profile: 'full',
  sides: bothSides,
  nodes: 1,
  // Make both cleaners start promptly.
  properties: { 'log.cleaner.backoff.ms': '200', 'log.flush.offset.checkpoint.interval.ms': '500' },
  rows: {
    seconds: { title: 'Produce and compact 1 KiB records with 5,000 keys', unit: 's', better: 'lower', target: 1 },
    cpu: { title: 'Produce and compact 1 KiB records with 5,000 keys', unit: 'CPU s/GB', better: 'lower', target: 1 },
  },
  async measure(bench) {
    const { client, cluster, round, sizes } = bench
    const topic = `compacted-${round}`
    bench.topics.push(topic)
    const configs = {
      'cleanup.policy': 'compact',
      'segment.bytes': String(SEGMENT_BYTES),
      'min.cleanable.dirty.ratio': '0.01',
    }
    await client.createTopic(topic, { partitions: 1, replicationFactor: 1, configs })
    const totalBytes = sizes.megabytes * 1e6
    const isCleaned = (): boolean =>
      segmentsOf(cluster.dataDirectory(1), topic).reduce((sum, file) => sum + statSync(file).size, 0) <
      2 * SEGMENT_BYTES
    const { usage } = await withServerUsage(cluster, async () => {
      await writeByKey(client, { topic, totalBytes, keys: KEYS, valueBytes: VALUE_BYTES })
      await eventually(isCleaned, { what: `${topic} is cleaned`, withinMs: CLEANED_MS_MAX, everyMs: 50 })
    })
    return { seconds: usage.seconds, cpu: usage.cpuSeconds / (totalBytes / 1e9) }
  },
}
