import { streamsClasspath } from '../../support/apache-kafka/kafka-tools.ts'
import { eventually } from '../../support/process/eventually.ts'
import { same } from '../check.ts'
import type { CompatSuite } from '../check.ts'
import { RollingKillCluster } from '../transactions/rolling-kill-cluster.ts'
import { CountingApplication } from './application.ts'

interface Mode {
  readonly protocol: 'streams' | 'classic'
  readonly guarantee: 'at_least_once' | 'exactly_once_v2'
  /** The number of instances at each step. */
  readonly steps?: readonly number[]
}

const NUMBERS_PER_STEP = 600
const UP_AND_DOWN: readonly number[] = [1, 3, 5, 2, 1]
const PARTITIONS = 4
const SESSION_TIMEOUT_MS = 6000
/**
 * If an instance's final heartbeat is lost because a broker is killed, the instance's tasks are reassigned only when
 * its session expires. As in Kafka, a new coordinator restarts every session timer. The interval between kills must
 * therefore exceed the session timeout.
 */
const KILL_INTERVAL_MS = 9000
const sessions = {
  'group.streams.session.timeout.ms': String(SESSION_TIMEOUT_MS),
  'group.streams.min.session.timeout.ms': String(SESSION_TIMEOUT_MS),
  'group.streams.heartbeat.interval.ms': '1000',
  'group.streams.min.heartbeat.interval.ms': '1000',
}
const classicSession = { 'session.timeout.ms': String(SESSION_TIMEOUT_MS), 'heartbeat.interval.ms': '1000' }

/**
 * Scales a stateful Kafka Streams application with a repartition topic from one instance to five and back, while
 * brokers restart and are killed.
 */
export const streamsSuite: CompatSuite = {
  name: 'streams groups',
  pace: 'long',
  hasOwnClusters: true,
  install: () => Promise.resolve(void streamsClasspath()),
  checks: [
    {
      name: 'Kafka Streams with group.protocol=streams loses nothing',
      run: () => collect({ protocol: 'streams', guarantee: 'at_least_once' }),
    },
    {
      name: 'with exactly_once_v2 nothing is counted twice',
      run: () => collect({ protocol: 'streams', guarantee: 'exactly_once_v2' }),
    },
    {
      name: 'with the classic protocol nothing is counted twice',
      run: () => collect({ protocol: 'classic', guarantee: 'exactly_once_v2' }),
    },
  ],
}

/** A one-minute version for CI. */
export const briefStreamsSuite: CompatSuite = {
  name: 'streams groups, briefly',
  pace: 'quick',
  hasOwnClusters: true,
  install: () => Promise.resolve(void streamsClasspath()),
  checks: [
    {
      name: 'a second instance takes over tasks exactly once while brokers restart and die',
      run: () => collect({ protocol: 'streams', guarantee: 'exactly_once_v2', steps: [1, 2] }),
    },
  ],
}

async function collect({ protocol, guarantee, steps = UP_AND_DOWN }: Mode): Promise<void> {
  const cluster = await RollingKillCluster.start({
    properties: sessions,
    killIntervalMs: KILL_INTERVAL_MS,
    alsoRestarts: true,
  })
  try {
    for (const topic of ['numbers', 'collected'])
      await cluster.client.createTopic(topic, { partitions: PARTITIONS, replicationFactor: 3 })
    const application = new CountingApplication(cluster.bootstrap, {
      'group.protocol': protocol,
      'processing.guarantee': guarantee,
      ...(protocol === 'classic' ? classicSession : {}),
    })
    try {
      const collected = await cluster.killWhile('until it is done', () => scale(application, steps))
      const expected = Array.from({ length: NUMBERS_PER_STEP * steps.length }, (_, number) => number)
      same(
        [...new Set(collected)].toSorted((one, other) => one - other),
        expected,
        'the numbers that are collected',
      )
      if (guarantee === 'exactly_once_v2') same(collected.length, expected.length, 'how many were collected, each once')
    } finally {
      application.dispose()
    }
  } finally {
    await cluster.dispose()
  }
}

async function scale(application: CountingApplication, steps: readonly number[]): Promise<readonly number[]> {
  for (const [step, instances] of steps.entries()) {
    await application.scaleTo(instances)
    await application.write(step * NUMBERS_PER_STEP, (step + 1) * NUMBERS_PER_STEP)
  }
  return eventually(
    async () => {
      const collected = await application.collected()
      return new Set(collected).size === NUMBERS_PER_STEP * steps.length ? collected : null
    },
    { what: 'every number is collected', withinMs: 180_000, everyMs: 500 },
  )
}
