/** The workloads of `bench streams`, which checks their output. */
import { StreamsBench, WORKLOADS } from '../../streams/measure.ts'
import type { Library } from '../../streams/measure.ts'
import { randomValues, RECORDS_PER_SEND, SMALL_VALUES } from '../../streams/topics.ts'
import type { Workload } from '../../streams/topics.ts'
import { counted, scaled } from '../feature.ts'
import type { ProgramFeature } from '../feature.ts'

const PEER = 'Kafka Streams'
const OPERATORS: Readonly<Record<Workload, string>> = {
  count: 'count',
  window: 'windowed count',
  join: 'stream-stream join',
}

export const streams: ProgramFeature = {
  name: 'streams',
  title: 'kavka/streams beside Kafka Streams, exactly once (bench streams)',
  async run(scale) {
    // Each side of the join gets whole sends.
    const recordsOf = (count: number): number => 2 * RECORDS_PER_SEND * scaled({ scale }, count / 2 / RECORDS_PER_SEND)
    await using bench = new StreamsBench()
    const small = await bench.prepare({ records: recordsOf(400_000), keys: 10_000, values: SMALL_VALUES })
    const large = await bench.prepare({ records: recordsOf(150_000), keys: 100_000, values: randomValues(1_000) })
    const jobs = [small, large].flatMap((source) => WORKLOADS.map((workload) => ({ source, workload })))
    // Each library has one process, which first runs a job as its warm-up. The JVM's compiler threads do not count,
    // because they would be idle after a longer one.
    const cpuOf = async (library: Library): Promise<number[]> => {
      const [, ...samples] = await bench.run(library, [jobs[0]!, ...jobs])
      return samples.map(({ warmCpu, warmCompilerCpu }) => warmCpu - warmCompilerCpu)
    }
    const [peer, own] = [await cpuOf(PEER), await cpuOf('kavka/streams')]
    return jobs.map(({ source: { keys, values }, workload }, index) => ({
      job: `Streams: ${OPERATORS[workload]}, ${counted(keys, 'key')}, values of ${counted(values[0]!.length, 'byte')}, per record`,
      cpuUs: own[index]!,
      peer: { name: PEER, cpuUs: peer[index]! },
    }))
  },
}
