/** The time from the source's last acknowledgment until every promoted partition has acknowledged a write. */
import assert from 'node:assert/strict'
import { Producer } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import type { KafkaCluster } from '../../support/apache-kafka/kafka-cluster.ts'
import { eventually } from '../../support/process/eventually.ts'
import { runKavka } from '../../support/process/run-kavka.ts'
import { createTopic, linkTopic, recordsIn, withTarget } from './linked-target.ts'

const TOPIC = 'wide'
const PARTITIONS = 1000
const ROUNDS = 5

export async function measureWritePause(source: KafkaCluster): Promise<string> {
  const partitions = await createTopic(source.bootstrap, TOPIC, PARTITIONS)
  return withTarget(3, async (target, client) => {
    await linkTopic(client, source.bootstrap, TOPIC, 3)
    for (let round = 0; round < ROUNDS; round++) {
      await eventually(async () => (await recordsIn(client, partitions)) === round * PARTITIONS, {
        what: 'the link has caught up',
        withinMs: 120_000,
        everyMs: 500,
      })
      await writeToAll(source.bootstrap, partitions)
    }
    const stoppedMs = performance.now()
    const elapsed = () => ((performance.now() - stoppedMs) / 1000).toFixed(1)
    const { status, stdout, stderr } = await runKavka(target.bootstrap, `link promote ${TOPIC}`)
    assert.equal(status, 0, stdout + stderr)
    const command = elapsed()
    await writeToAll(target.bootstrap, partitions)
    const pause = elapsed()
    assert.equal(await recordsIn(client, partitions), (ROUNDS + 1) * PARTITIONS)
    return `Promotion of ${PARTITIONS} partitions: writes paused for ${pause} s, of which the command took ${command} s`
  })
}

async function writeToAll(bootstrap: string, partitions: readonly TopicPartition[]): Promise<void> {
  const producer = new Producer({ 'bootstrap.servers': bootstrap })
  await Promise.all(partitions.map((one) => producer.send({ ...one, key: null, value: Buffer.alloc(100) }))).finally(
    () => producer.close(),
  )
}
