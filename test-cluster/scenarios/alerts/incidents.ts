/** Each incident causes real faults, checks their alerts, and checks that the remedy resolves them. */
import { fileURLToPath } from 'node:url'
import { freePorts } from '@kavka/testkit'
import { compileLibcFaults, LibcFaults } from '../../bench/sick-nodes/libc-faults.ts'
import { withMonitoredCluster } from './monitored-cluster.ts'

const HOUR_MS = 3_600_000
const shiftedClock = fileURLToPath(new URL('../../support/process/shifted-clock.cjs', import.meta.url))

export function rollingRestartsAndUnreachableBroker(): Promise<void> {
  return withMonitoredCluster({}, async (monitored) => {
    await monitored.startConsumer()
    for (let round = 0; round < 3; round++) for (const nodeId of [1, 2, 3]) await monitored.restart(nodeId, 'SIGTERM')
    await monitored.settles()
    await monitored.raises({})
    console.log('Three rolling restarts raised no alert.')

    const [closedPort] = await freePorts(1)
    const properties = { 'advertised.listeners': `PLAINTEXT://127.0.0.1:${closedPort}` }
    const added = await monitored.cluster.addNode({ roles: 'broker', autoJoin: false, properties })
    await monitored.raises({ KafkaBrokerUnreachable: /^Broker 4 does not respond to 3 / })
    await added.signal('SIGTERM')
    await monitored.settles()
  })
}

export function crashesAndSlowDisk(directory: string): Promise<void> {
  const disk = new LibcFaults(compileLibcFaults(directory), 2)
  const options = {
    // With two replicas, the slow broker stays in the ISR, so it keeps delaying the writes of the healthy leaders.
    properties: { 'default.replication.factor': '2', 'min.insync.replicas': '1' },
    launching: (nodeId: number) => (nodeId === 2 ? { environment: disk.environment } : {}),
  }
  return withMonitoredCluster(options, async (monitored) => {
    for (let crash = 0; crash < 3; crash++) await monitored.restart(3, 'SIGKILL')
    const repair = disk.set('syncDelayMs', 600)
    await monitored.raises({
      KafkaNodeKeepsCrashing: /^node-3 keeps crashing: 3 restarts/,
      KafkaBrokerDegraded: /^Broker 2 .* disk-slow$/,
      KafkaWritesSlow: /^[^;]+; disk syncs of node-2 take [^;]+$/,
    })
    repair()
    await monitored.settles('KafkaNodeKeepsCrashing')
  })
}

/** The clock advances by 15 days. At the configured rate, a scrub pass then outlasts the alert's `for` period. */
export function overdueScrubAndDeadConsumer(): Promise<void> {
  const properties = {
    'kavka.scrub.bytes.per.second': '65536',
    'log.retention.ms': '-1',
    'offsets.retention.minutes': '100000',
  }
  return withMonitoredCluster({ nodes: 1, properties }, async (monitored) => {
    const consume = () => monitored.kavka('consume payments --group billing --offset start --end')
    const send = (topic: string, bytes: number) =>
      monitored.producer.send({ topic, partition: 0, value: Buffer.alloc(bytes) })
    await monitored.kavka('broker scrub --throttle 100000000')
    await monitored.kavka('topic create payments archive')
    await send('payments', 10)
    await consume()
    await send('payments', 10)
    for (let count = 0; count < 80; count++) await send('archive', 500_000)
    await monitored.restart(1, 'SIGTERM', {
      NODE_OPTIONS: `--require "${shiftedClock}"`,
      CLOCK_SHIFT_MS: String(15 * 24 * HOUR_MS),
    })
    await monitored.raises({
      KafkaGroupLagTooOld: /^Group billing .* 15d .* behind: no-members$/,
      KafkaScrubOverdue: / of node-1 has had no full scrub for 15d /,
    })
    await consume()
    await monitored.kavka('config set broker all kavka.scrub.bytes.per.second=100000000')
    await monitored.settles()
  })
}
