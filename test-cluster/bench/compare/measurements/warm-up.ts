/** Warms up the JIT compiler and the memory of a cluster, in steps until its CPU time per record stops falling. */
import { isKavka } from '../clusters/compared-cluster.ts'
import { comparedTopic, removeTopics } from '../compared-topic.ts'
import type { Bench, WarmedUp } from '../measurement.ts'
import { consumeStep } from './consume.ts'
import { produceStep, shapes } from './produce-shapes.ts'
import type { ProduceShape } from './produce-shapes.ts'

/** A step is an improvement only if its cost is below this fraction of the last improvement's. */
const WORTHWHILE = 0.95
/** Three JVMs on a small host compile for minutes, with pauses between their gains. */
const CALM_STEPS = { kafka: 4, kavka: 2 }
/** While a JIT compiler works, the cost can even rise for several steps. V8 needs more than a minute. */
const STEPS_MIN = { kafka: 20, kavka: 7 }
const FILL_SECONDS = 0.5

/** Each load has a shape and its seconds in one step. */
type Loads = readonly (readonly [ProduceShape, number])[]

const LOADS: Loads = [
  [shapes.keyed, 3],
  [shapes.single, 3],
  [shapes.batch16K, 1.5],
  [shapes.batch128K, 1],
  [shapes.lz4, 1],
  [shapes.zstd, 1],
]

/** Each step runs every load of the comparison. */
export async function warmUp(cold: Bench): Promise<WarmedUp> {
  const topic = await filledTopic(cold)
  const bench = { ...cold, warmTopic: topic }
  const costs = await untilSteady(bench, async (index) => {
    await consumeStep(bench, { secondsMax: 1, repeats: true })
    return produceLoads(bench, index, LOADS)
  })
  return { topic, costs }
}

/** Creates and fills the topic that consumers read. */
export async function filledTopic(bench: Bench): Promise<string> {
  const topic = await keptTopic(bench, 'warm', shapes.batch16K.partitions)
  // The sides of a pair need different numbers of steps, so waiting would misalign their later loads.
  const alone = { ...bench, waitForOtherSide: undefined }
  for (let bytes = 0; bytes < bench.sizes.warmMegabytes * 1e6;)
    bytes += (await produceStep(alone, topic, shapes.batch16K, { seconds: FILL_SECONDS })).bytes
  return topic
}

/** Runs the loads of one warm-up step. Returns the geometric mean of their CPU times per record. */
export async function produceLoads(bench: Bench, index: number, loads: Loads): Promise<number> {
  const topic = await comparedTopic(bench, `warm-step-${index}`, shapes.keyed)
  const micros = []
  for (const [shape, seconds] of loads)
    micros.push((await produceStep(bench, topic, shape, { seconds })).cpuMicrosPerRecord)
  // Otherwise these topics would evict the consumers' topic from the page cache.
  await removeTopics(bench)
  return micros.reduce((product, one) => product * one) ** (1 / micros.length)
}

/** Returns a topic that lasts as long as its cluster, and creates it if necessary. */
export function keptTopic(bench: Bench, name: string, partitions: number): Promise<string> {
  return comparedTopic({ ...bench, round: 0, topics: [] }, name, { partitions })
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
