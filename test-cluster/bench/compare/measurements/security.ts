/**
 * Compares the cost of TLS with Kafka, and measures the overhead since the latest release for a cluster without
 * security.
 */
import { bothSides } from '../measurement.ts'
import type { Bench, Figures, Measurement } from '../measurement.ts'
import { coldStart } from './cold-start.ts'
import { measureWarmReading } from './consume.ts'
import { idle } from './idle.ts'
import { baseCase, measureProducing } from './produce-case.ts'
import { warmUp } from './warm-up.ts'

const TLS = 'TLS for clients and between nodes'
const OPEN = 'This checkout and the latest release, without security'
const writing = '1 KiB records, 16 KiB batches'
const reading = 'Consume, from the page cache'

/** Produce and consume share one cluster, because warming it up takes longer than both measurements. */
const tls: Measurement = {
  name: 'tls',
  group: TLS,
  phase: 'own',
  profile: 'full',
  sides: bothSides,
  securityProtocol: 'SSL',
  rows: {
    produceRate: { title: `Produce, ${writing}`, unit: 'MB/s', better: 'higher', target: 1 },
    produceCpu: { title: `Produce, ${writing}`, unit: 'CPU s/GB', better: 'lower', target: 1 },
    consumeRate: { title: reading, unit: 'MB/s', better: 'higher', target: 1 },
    consumeCpu: { title: reading, unit: 'CPU s/GB', better: 'lower', target: 1 },
  },
  async measure(bench) {
    const { topic } = await warmUp(bench)
    return producedAndConsumed({ ...bench, warmTopic: topic }, 'tls')
  },
}

const beside = { group: OPEN, profile: 'full', sides: ['kavka', 'kavka-released'] } as const

const open: Measurement = {
  ...beside,
  name: 'open',
  phase: 'warm',
  rows: {
    produceRate: { title: `Produce, ${writing}`, unit: 'MB/s', better: 'higher' },
    produceCpu: { title: `Produce, ${writing}`, unit: 'CPU s/GB', better: 'lower' },
    consumeRate: { title: reading, unit: 'MB/s', better: 'higher' },
    consumeCpu: { title: reading, unit: 'CPU s/GB', better: 'lower' },
  },
  measure: (bench) => producedAndConsumed(bench, 'open'),
}

const openStart: Measurement = {
  ...beside,
  name: 'open-start',
  phase: 'start',
  measure: coldStart.measure,
  rows: {
    seconds: { title: 'Cold start of three nodes to the first acknowledged record', unit: 's', better: 'lower' },
    cpu: { title: 'Cold start, CPU time of the three nodes', unit: 's', better: 'lower' },
  },
}

const openIdle: Measurement = {
  ...beside,
  name: 'open-idle',
  phase: 'fresh',
  measure: idle.measure,
  rows: {
    rss: { title: 'Idle memory per node', unit: 'MB', better: 'lower' },
    cpu: { title: 'Idle CPU per node', unit: '% of a core', better: 'lower' },
  },
}

async function producedAndConsumed(bench: Bench, name: string): Promise<Figures> {
  const produced = await measureProducing(bench, name, baseCase)
  const consumed = await measureWarmReading(bench, name)
  return {
    produceRate: produced['rate']!,
    produceCpu: produced['cpu']!,
    consumeRate: consumed['rate']!,
    consumeCpu: consumed['cpu']!,
  }
}

export const securityMeasurements: readonly Measurement[] = [tls, open, openStart, openIdle]
