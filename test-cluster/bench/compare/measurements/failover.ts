import { setTimeout as sleep } from 'node:timers/promises'
import { WriteLoad } from '../../../support/load/write-load.ts'
import { eventually } from '../../../support/process/eventually.ts'
import { allInSync } from '../clusters/whole-cluster.ts'
import { comparedTopic } from '../compared-topic.ts'
import { bothSides } from '../measurement.ts'
import type { Bench, Measurement } from '../measurement.ts'

const group = 'Startup, failover and recovery'
const PARTITIONS = 6
const STEADY_MS = 2000
const RECOVERY_MS_MAX = 120_000

/** A node shuts down gracefully, restarts and catches up. */
export const restart: Measurement = {
  name: 'restart',
  group,
  phase: 'own',
  profile: 'full',
  sides: bothSides,
  rows: {
    gap: {
      title: 'Controlled restart, longest time without an acknowledged write',
      unit: 'ms',
      better: 'lower',
      target: 1,
    },
    stop: { title: 'Controlled restart, time to process exit', unit: 's', better: 'lower', target: 1 },
    back: { title: 'Controlled restart, time to rejoin the ISR', unit: 's', better: 'lower', target: 1 },
  },
  async measure(bench) {
    const topic = await comparedTopic(bench, 'restart', { partitions: PARTITIONS })
    const nodeId = await leaderOf(bench, topic)
    const load = await steadyLoad(bench, topic)
    const startedMs = performance.now()
    await bench.cluster.end(nodeId, 'SIGTERM')
    const stoppedMs = performance.now()
    bench.cluster.launch(nodeId)
    await allInSync(bench.client, [topic], RECOVERY_MS_MAX)
    const backMs = performance.now()
    await untilWritten(load, backMs, 'writes continue after the restart')
    await load.stop()
    load.close()
    return {
      gap: load.longestGapMs(startedMs),
      stop: (stoppedMs - startedMs) / 1000,
      back: (backMs - stoppedMs) / 1000,
    }
  },
}

/**
 * Kills a leader and measures the time until clients can write to its partitions again. The clients retry continuously.
 */
export const failover: Measurement = {
  name: 'failover',
  group,
  phase: 'own',
  profile: 'full',
  sides: bothSides,
  rows: {
    gap: {
      title: 'Failover from kill -9 of a leader to the next acknowledged write',
      unit: 'ms',
      better: 'lower',
      target: 0.1,
      inPicture: 'Failover after kill -9 of a leader',
    },
  },
  async measure(bench) {
    const topic = await comparedTopic(bench, 'failover', { partitions: PARTITIONS })
    const nodeId = await leaderOf(bench, topic)
    const load = await steadyLoad(bench, topic)
    const killedMs = performance.now()
    await bench.cluster.end(nodeId, 'SIGKILL')
    const goneMs = performance.now()
    await untilWritten(load, goneMs, 'writes continue after the kill')
    await load.stop()
    load.close()
    return { gap: load.longestGapMs(killedMs) }
  },
}

/** Returns the leader of partition 0. */
async function leaderOf({ client }: Bench, topic: string): Promise<number> {
  await allInSync(client, [topic], RECOVERY_MS_MAX)
  return (await client.partitions(topic))[0]!.leaderId
}

async function steadyLoad({ cluster: { bootstrap } }: Bench, topic: string): Promise<WriteLoad> {
  const load = await WriteLoad.start({
    bootstrap,
    topic,
    topicExists: true,
    partitions: PARTITIONS,
    recordsPerBatch: 1,
  })
  await sleep(STEADY_MS)
  await untilWritten(load, 0, 'the load writes')
  return load
}

async function untilWritten(load: WriteLoad, sinceMs: number, what: string): Promise<void> {
  const hasWritten = (): boolean => {
    load.assertAlive()
    return load.allWroteSince(sinceMs)
  }
  await eventually(hasWritten, { what, withinMs: RECOVERY_MS_MAX })
}
