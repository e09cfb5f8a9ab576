// `npm run bench -- streams [--records N] [--keys N] [--rounds N] [count|window|join…]`: compares kavka/streams with
// Kafka Streams 4.4, exactly once and otherwise with their defaults, against one node. Each measurement is a new
// process. Its warm CPU time is that of all threads during the second half of the records. Linux only.
// `--value-bytes N` replaces the values of 100 equal bytes with random text.
// `--baseline DIR` compares with another built checkout instead of Kafka Streams.
import assert from 'node:assert/strict'
import { parseArgs } from 'node:util'
import { summarize } from '../compare/statistics.ts'
import { StreamsBench, WORKLOADS } from './measure.ts'
import type { Library, Sample } from './measure.ts'
import { randomValues, RECORDS_PER_SEND, SMALL_VALUES } from './topics.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    records: { type: 'string', default: '2000000' },
    keys: { type: 'string', default: '10000' },
    rounds: { type: 'string', default: '3' },
    baseline: { type: 'string' },
    'value-bytes': { type: 'string' },
  },
})
const [records, keyCount, rounds] = [Number(values.records), Number(values.keys), Number(values.rounds)]
const step = 2 * RECORDS_PER_SEND
assert(records > 0 && records % step === 0, `--records must be a positive multiple of ${step}`)
assert(Number.isInteger(keyCount) && keyCount >= 2_000, '--keys must be an integer of at least 2000')
assert(10 * keyCount <= records, '--records must be at least ten times --keys')
assert(Number.isInteger(rounds) && rounds > 0, '--rounds must be a positive integer')
const valueBytes = values['value-bytes'] === undefined ? undefined : Number(values['value-bytes'])
assert(
  valueBytes === undefined || (Number.isInteger(valueBytes) && valueBytes > 0),
  '--value-bytes must be a positive integer',
)
const workloads = WORKLOADS.filter((name) => positionals.length === 0 || positionals.includes(name))
assert(workloads.length >= positionals.length, `The workloads are ${WORKLOADS.join(', ')}`)

const peer: Library = values.baseline === undefined ? 'Kafka Streams' : 'baseline'
const recordValues = valueBytes === undefined ? SMALL_VALUES : randomValues(valueBytes)
const samples: Sample[] = []
await measureAll([peer, 'kavka/streams'], keyCount)
if (peer !== 'baseline') await measureAll(['kavka/streams'], 10 * keyCount)
console.log(`${records} records, ${keyCount} keys, median of ${rounds} rounds, Node.js ${process.versions.node}`)
console.log('Warm CPU microseconds per record')
printTable('warmCpu')
console.log('Peak RSS in megabytes')
printTable('peakRss')

async function measureAll(libraries: readonly Library[], keys: number): Promise<void> {
  await using bench = new StreamsBench(values.baseline)
  const source = await bench.prepare({ records, keys, values: recordValues })
  for (let round = 0; round < rounds; round++)
    for (const workload of workloads)
      for (const library of libraries) samples.push(...(await bench.run(library, [{ source, workload }])))
}

function printTable(figure: 'warmCpu' | 'peakRss'): void {
  const rows = workloads.map((workload) => {
    const median = (library: Library, keys: number): number => {
      const own = samples.filter((it) => it.library === library && it.workload === workload && it.keys === keys)
      return Number(summarize(own.map((sample) => sample[figure]))!.median.toPrecision(3))
    }
    const [other, own] = [median(peer, keyCount), median('kavka/streams', keyCount)]
    const row = {
      [peer]: other,
      'kavka/streams': own,
      ratio: Number((own / other).toFixed(2)),
      ...(peer !== 'baseline' && { 'with ten times the keys': median('kavka/streams', 10 * keyCount) }),
    }
    return [workload, row] as const
  })
  console.table(Object.fromEntries(rows))
}
