/** The figures of `bench clients`: both forms of Kavka's client beside the other client with the least CPU time. */
import { LIBRARIES, LOADS, measureClients, OWN_LIBRARIES } from '../../clients/measure.ts'
import type { Load, Sample } from '../../clients/measure.ts'
import { scaled } from '../feature.ts'
import type { ProgramFeature, Timing } from '../feature.ts'

export const clients: ProgramFeature = {
  name: 'clients',
  title: 'The TypeScript client beside the other Node.js clients (bench clients)',
  async run(scale) {
    const loads = [...LOADS.small, ...LOADS.large].map((load) => ({
      ...load,
      records: scaled({ scale }, load.records),
      ...(load.idleMs !== undefined && { idleMs: scaled({ scale }, load.idleMs) }),
    }))
    const samples = await measureClients(LIBRARIES, loads, 1)
    return [...Map.groupBy(samples, ({ load }) => load)].flatMap(([load, ofLoad]) => timingsOf(load, ofLoad))
  },
}

function timingsOf({ workload, title, valueBytes }: Load, samples: readonly Sample[]): Timing[] {
  const isOwn = ({ library }: Sample): boolean => OWN_LIBRARIES.includes(library)
  const best = samples.filter((sample) => !isOwn(sample)).reduce((a, b) => (b.cpuUs < a.cpuUs ? b : a))
  const unit = workload === 'idle' ? 'second' : `record of ${valueBytes.toLocaleString('en-US')} bytes`
  return samples
    .filter(isOwn)
    .map(({ library, cpuUs }) => ({
      job: `${library}: ${title}, per ${unit}`,
      cpuUs,
      peer: { name: best.library, cpuUs: best.cpuUs },
    }))
}
