// `npm run bench -- members [--rounds N] [--against COMMIT]`: compares the CPU cost of classic group members with
// another commit, in alternating rounds.
import { parseArgs } from 'node:util'
import { ClusterClient } from '../client/cluster-client.ts'
import { ProcessCluster } from '../process/process-cluster.ts'
import { buildOf, LATEST_RELEASE } from '../process/released-build.ts'
import { ClassicGroup } from './compare/load/classic-group.ts'
import { summarize } from './compare/statistics.ts'
import { usageOf } from './process-usage.ts'

const MEMBERS = 50
const TOPIC = 'work'
const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '20' }, against: { type: 'string', default: LATEST_RELEASE } },
})

interface Load {
  readonly title: string
  /** Enough repetitions for half a second, because the OS reports CPU time in units of 10 ms. */
  readonly times: number
  run(group: ClassicGroup, times: number): Promise<unknown>
}

const loads: readonly Load[] = [
  { title: `${MEMBERS} members join again`, times: 40, run: rebalanceOften },
  { title: 'a heartbeat', times: 20_000, run: (group, times) => group.heartbeat(times / MEMBERS) },
  { title: 'a commit and a heartbeat', times: 5_000, run: (group, times) => group.commit(times / MEMBERS) },
]

class Side {
  readonly #cluster: ProcessCluster
  readonly #client: ClusterClient
  readonly #group: ClassicGroup

  private constructor(cluster: ProcessCluster, client: ClusterClient, group: ClassicGroup) {
    this.#cluster = cluster
    this.#client = client
    this.#group = group
  }

  /** Uses a single node to exclude replication from the measurement. */
  static async start(command: string | null): Promise<Side> {
    const cluster = await ProcessCluster.create({ nodes: 1 })
    if (command !== null) cluster.node(1).command = command
    await cluster.startAll()
    const client = new ClusterClient(cluster.bootstrap)
    await client.createTopic(TOPIC, { partitions: MEMBERS, replicationFactor: 1 })
    return new Side(cluster, client, await ClassicGroup.join(client, 'members', MEMBERS, TOPIC))
  }

  /** Returns the CPU time per repetition in microseconds. */
  async cost({ times, run }: Load): Promise<number> {
    const { pid } = this.#cluster.node(1)
    const before = usageOf(pid).cpuSeconds
    await run(this.#group, times)
    return ((usageOf(pid).cpuSeconds - before) * 1e6) / times
  }

  async dispose(): Promise<void> {
    this.#group.close()
    this.#client.close()
    await this.#cluster.dispose()
  }
}

const before = await Side.start(buildOf(values.against, (line) => console.error(line)))
const now = await Side.start(null)
for (const load of loads) {
  const costs: { before: number; now: number }[] = []
  // The first rounds warm up the JIT compiler.
  for (let round = -3; round < Number(values.rounds); round++) {
    const first = round % 2 === 0 ? await before.cost(load) : null
    const cost = { now: await now.cost(load), before: first ?? (await before.cost(load)) }
    if (round >= 0) costs.push(cost)
  }
  const one = medianOf(costs.map((cost) => cost.before))
  const other = medianOf(costs.map((cost) => cost.now))
  const ratio = medianOf(costs.map((cost) => cost.now / cost.before))
  console.log(
    `${load.title}: ${one.toFixed(0)} µs of CPU with ${values.against}, ${other.toFixed(0)} µs now; ${ratio.toFixed(2)} of it`,
  )
}
await before.dispose()
await now.dispose()

async function rebalanceOften(group: ClassicGroup, times: number): Promise<void> {
  for (let time = 0; time < times; time++) await group.rebalance(`subscription ${time}`)
}

function medianOf(numbers: readonly number[]): number {
  return summarize(numbers)!.median
}
