/** Assembles the hosts, network and clocks of a test cluster and starts its nodes. */
import { seededRandom, silentLogger, systemRandom, systemScheduler } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import { Switchboard } from '@kavka/node'
import type { NodeParts } from '@kavka/node'
import type { NodeId } from '@kavka/protocol'
import { MemoryObjectStore, Network } from '@kavka/testkit'
import type { Universe } from '@kavka/testkit'
import { createLogger } from '../node/logger.ts'
import type { ClusterOptions } from '../testing.ts'
import { checkNames } from '../library/known-names.ts'
import type { KnownNames } from '../library/known-names.ts'
import { FaultInjector } from './fault-injector.ts'
import { Member } from './member.ts'
import { memberProperties } from './member-properties.ts'
import { TestCluster } from './test-cluster.ts'
import { TestClock } from './test-clock.ts'

const NODES_MAX = 20
const optionNames: KnownNames<ClusterOptions> = {
  nodes: true,
  clock: true,
  seed: true,
  properties: true,
  log: true,
  console: true,
  apply: true,
}

/** Options that `kavka/testing` does not publish. */
interface InternalOptions {
  /** The first of the nodes' consecutive client ports. Null selects free ports. */
  readonly firstPort: number | null
  /** Called at each start of a node, before it serves requests. */
  assembled(member: Member, parts: NodeParts): void
}

export async function runCluster(options: ClusterOptions, internal?: InternalOptions): Promise<TestCluster> {
  checkNames('startCluster', options, optionNames)
  const { nodes: count = 1, clock: mode = 'wall', seed, log } = options
  if (!Number.isInteger(count) || count < 1 || count > NODES_MAX)
    throw new Error(`startCluster: nodes must be an integer from 1 to ${NODES_MAX}, not ${count}`)
  if (mode !== 'wall' && mode !== 'manual')
    throw new Error(`startCluster: clock must be wall or manual, not ${String(mode)}`)
  const paths = [options.apply ?? []].flat()
  const apply = paths.length === 0 ? null : (await import('../apply/apply-at-start.ts')).prepareApply(paths)
  const clock = new TestClock({ mode: 'wall' })
  const calendar = new TestClock({ mode })
  const random = (purpose: string): Random => (seed === undefined ? systemRandom : seededRandom(seed ^ hashOf(purpose)))
  const crashes: Error[] = []
  const pulse = { beats: 0 }
  const members = new Map<NodeId, Member>()
  const universe: Universe = {
    scheduler: clock,
    random,
    // An uncaught exception kills the node, as it would kill a process.
    fail: (error, where) => {
      crashes.push(error instanceof Error ? error : new Error(String(error)))
      for (const member of members.values()) if (where === member.name) void member.kill()
    },
    watch: () => () => {
      pulse.beats++
    },
    spoilt: () => {},
  }
  const latency = { delayMs: 0 }
  const network = new Network(
    {
      get delayMsMin() {
        return latency.delayMs
      },
      get delayMsMax() {
        return latency.delayMs
      },
      dropProbability: 0,
      duplicateProbability: 0,
      reorderProbability: 0,
      keepAliveMs: 1_000,
    },
    universe,
  )
  const nodeAt = (_host: string, port: number): NodeId =>
    [...members.values()].find((member) => member.port === port)?.id ?? (0 as NodeId)
  const switchboard = new Switchboard({ wires: network, nodeAt, ends: 'told' })
  const answers = new FaultInjector({ scheduler: clock })
  const bucket = new MemoryObjectStore({}, { scheduler: calendar, random: random('bucket') })
  const controllerRandom = random('controller')
  const logger = log === undefined ? silentLogger : createLogger({ KAVKA_LOG_LEVEL: log })
  for (let id = 1 as NodeId; id <= count; id = (id + 1) as NodeId) {
    members.set(
      id,
      new Member(id, {
        universe,
        calendar,
        network,
        switchboard,
        bucket,
        logger,
        random: random(`node ${id}`),
        controllerRandom,
        propertiesOf: (port) => memberProperties(id, internal?.firstPort ? internal.firstPort + id - 1 : port, options),
        assembled: (parts) => {
          internal?.assembled(members.get(id)!, parts)
          const { broker } = parts.tables
          if (broker !== null)
            answers.intercept(
              broker,
              id,
              (topicId) => parts.metadata.loader.publishedImage.topics.byId.get(topicId as never)?.name ?? null,
            )
        },
      }),
    )
  }
  const cluster = new TestCluster({
    clock,
    calendar,
    network,
    latency,
    members,
    answers,
    crashes,
    settled: () => settled(pulse),
  })
  try {
    await Promise.all(Array.from(members.values(), (member) => member.start()))
    const registryUrl = members.values().find((one) => one.schemaRegistryUrl !== null)?.schemaRegistryUrl ?? null
    await apply?.({ brokers: cluster.bootstrap.join(','), registryUrl, allowUnsecured: true })
  } catch (error) {
    await cluster.stop().catch(() => {})
    throw error
  }
  return cluster
}

const QUIET_TICKS = 3
const TICKS_MAX = 500

/** Resolves when the nodes are idle. */
async function settled(pulse: { readonly beats: number }): Promise<void> {
  for (let turn = 0, quiet = 0, beats = -1; turn < TICKS_MAX && quiet < QUIET_TICKS; turn++) {
    quiet = pulse.beats === beats ? quiet + 1 : 0
    beats = pulse.beats
    await new Promise<void>((resolve) => {
      systemScheduler.soon(resolve)
    })
  }
}

function hashOf(text: string): number {
  let hash = 0x811c9dc5
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193)
  return hash
}
