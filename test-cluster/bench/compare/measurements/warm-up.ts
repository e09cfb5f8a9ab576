/** Warms up the JIT compiler and the memory of a cluster, in steps until its CPU time per record stops falling. */
import { isKavka } from '../clusters/compared-cluster.ts'
import { comparedTopic, removeTopics } from '../compared-topic.ts'
import type { Bench, WarmedUp } from '../measurement.ts'
import { consumeStep } from './consume.ts'
import { produceStep, shapes } from './produce-shapes.ts'

/** A step is an improvement only if its cost is below this fraction of the last improvement's. */
const WORTHWHILE = 0.95
/** Three JVMs on a small host compile for minutes, with pauses between their gains. */
const CALM_STEPS = { kafka: 4, kavka: 2 }
/** While a JIT compiler works, the cost can even rise for several steps. V8 needs more than a minute. */
const STEPS_MIN = { kafka: 20, kavka: 7 }
const FILL_SECONDS = 0.5
const SECONDS_PER_SHAPE = [
  [shapes.keyed, 4],
  [shapes.single, 4],
  [shapes.batch16K, 2],
  [shapes.batch128K, 1],
] as const

/** Each step runs every load of the comparison. It also fills the topic that consumers read. */
export async function warmUp(cold: Bench): Promise<WarmedUp> {
  const topic = await keptTopic(cold, 'warm', shapes.batch16K.partitions)
  const bench = { ...cold, warmTopic: topic }
  for (let bytes = 0; bytes < bench.sizes.warmMegabytes * 1e6;)
    bytes += (await produceStep(bench, topic, shapes.batch16K, { seconds: FILL_SECONDS })).bytes
  const costs = await untilSteady(bench, async (index) => {
    const written = await comparedTopic(bench, `warm-step-${index}`, shapes.keyed)
    const micros = []
    for (const [shape, seconds] of SECONDS_PER_SHAPE)
      micros.push((await produceStep(bench, written, shape, { seconds })).cpuMicrosPerRecord)
    await consumeStep(bench, { secondsMax: 1, repeats: true })
    // Otherwise these topics would evict the consumers' topic from the page cache.
    await removeTopics(bench)
    return micros.reduce((product, one) => product * one) ** (1 / micros.length)
  })
  return { topic, costs }
}

/** Creates a topic that lasts as long as its cluster. */
export async function keptTopic(bench: Bench, name: string, partitions: number): Promise<string> {
  const topic = await comparedTopic(bench, name, { partitions })
  bench.topics.splice(bench.topics.indexOf(topic), 1)
  return topic
}

/** `step` returns its CPU time per record. Returns the costs of all steps. */
export async function untilSteady({ side, sizes }: Bench, step: (index: number) => Promise<number>): Promise<number[]> {
  const costs: number[] = []
  const product = isKavka(side) ? 'kavka' : 'kafka'
  const isWarm = (): boolean => costs.length >= STEPS_MIN[product] && isSteadyState(costs, CALM_STEPS[product])
  while (costs.length < sizes.warmUpStepsMax && !isWarm()) costs.push(await step(costs.length))
  return costs
}

/** Returns true if the last `calmSteps` steps showed no improvement. */
export function isSteadyState(costs: readonly number[], calmSteps: number): boolean {
  const best = costs.reduce<{ readonly cost: number; readonly at: number }>(
    (known, cost, at) => (cost < known.cost * WORTHWHILE ? { cost, at } : known),
    { cost: Infinity, at: -1 },
  )
  return costs.length - 1 - best.at >= calmSteps
}
