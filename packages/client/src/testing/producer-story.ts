/**
 * Simulates an idempotent producer whose connection fails for longer than the delivery timeout. Checks that each value
 * is written at most once, in order, and at the offset reported to the producer.
 */
import { assert, seededRandom } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import type { Uuid } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { loadKeys } from '../config/load-config.ts'
import { producerKeys } from '../producer/producer-keys.ts'
import { recordBytes } from '../producer/record-batch.ts'
import { Sender } from '../producer/sender.ts'
import { ScriptedLeader } from './scripted-leader.ts'
import { UnsteadyConnection } from './unsteady-connection.ts'

const PARTITION = { topic: 't', partition: 0 }
const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAdA' as Uuid
const DELIVERY_TIMEOUT_MS = 300
const VALUES = 150
/** The length of the alternating periods of low and high failure rates. */
const PERIOD_MS = 250

export async function playProducer(seed: number): Promise<void> {
  const random = seededRandom(seed)
  const scheduler = new VirtualScheduler()
  const leader = new ScriptedLeader()
  const sender = new Sender(
    loadKeys(producerKeys, { 'batch.size': 200, 'linger.ms': 0, 'delivery.timeout.ms': DELIVERY_TIMEOUT_MS }),
    { client: clientOf(leader, scheduler, random), transactions: null },
  )
  const reportedOffsets = new Map<string, number>()
  let settled = 0
  for (let number = 0; number < VALUES; number++) {
    const value = String(number)
    const record = { key: null, value: Buffer.from(value), headers: [], timestamp: 0 }
    sender.add(PARTITION, record, recordBytes(record), (error, metadata) => {
      settled++
      if (error === null) reportedOffsets.set(value, metadata!.offset)
    })
    await scheduler.advance(random.below(4) === 0 ? random.below(60) : 0)
  }
  assert(await scheduler.runUntil(() => settled === VALUES), 'a record never completed', { seed, settled })
  sender.close()
  check(leader.log, reportedOffsets, seed)
}

function check(log: readonly string[], reportedOffsets: ReadonlyMap<string, number>, seed: number): void {
  for (const [offset, value] of log.entries()) {
    assert(log.indexOf(value) === offset, 'a value was written twice', { seed, value, log })
    assert(offset === 0 || Number(value) > Number(log[offset - 1]), 'values were reordered', { seed, value, log })
  }
  for (const [value, offset] of reportedOffsets)
    assert(log[offset] === value, 'a value is not at its reported offset', { seed, value, offset })
}

/** The subset of the client that a Sender uses. */
function clientOf(leader: ScriptedLeader, scheduler: VirtualScheduler, random: Random): KafkaClient {
  const trouble = (): number => (Math.floor(scheduler.monotonicMs() / PERIOD_MS) % 2 === 0 ? 0.05 : 0.8)
  let connection = new UnsteadyConnection({ leader, scheduler, random, trouble })
  let producerId = 0
  const pause = (ms: number): Promise<void> => new Promise((resolve) => void scheduler.after(ms, resolve))
  const client = {
    scheduler,
    retryPolicy: null,
    config: { requestTimeoutMs: 1_000, retryBackoffMs: 5, retryBackoffMaxMs: 50 },
    cluster: { trustedLeader: () => 1, topic: () => ({ topicId: TOPIC_ID }) },
    invalidateMetadata: () => {},
    noteRetry: () => {},
    refresh: () => pause(1),
    pause,
    toAnyBroker: async () => {
      await pause(1)
      return { producerId: ++producerId, producerEpoch: 0 }
    },
    connectTo: async () => {
      await pause(1)
      if (connection.isBroken) connection = new UnsteadyConnection({ leader, scheduler, random, trouble })
      return connection
    },
  }
  return client as unknown as KafkaClient
}
