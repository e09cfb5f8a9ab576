/** Measures when third-party producers resume after the host of their partition's leader goes silent. */
import { spawn } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { pythonWith } from '../../compat/python-environment.ts'
import { kafkaClasspath } from '../../support/apache-kafka/kafka-tools.ts'
import { eventually } from '../../support/process/eventually.ts'
import { VOTERS } from './stage.ts'
import type { Stage } from './stage.ts'

const WAIT_MS_MAX = 70_000
/** Records that were appended this long after the failure were appended by the new leader. */
const MARGIN_MS = 500

type Command = (bootstrap: string, topic: string) => readonly string[]

const java =
  (...settings: string[]): Command =>
  (bootstrap, topic) => [
    ...['java', '-Xmx128m', '-XX:TieredStopAtLevel=1', '-cp', kafkaClasspath()],
    ...['org.apache.kafka.tools.ProducerPerformance', '--topic', topic, '--num-records', '100000'],
    ...['--record-size', '10', '--throughput', '10', '--producer-props', `bootstrap.servers=${bootstrap}`, ...settings],
  ]

const LIBRDKAFKA = `
import json, sys
from confluent_kafka import Producer
producer = Producer(json.loads(sys.argv[2]))
while True:
    producer.produce(sys.argv[1], b'value')
    producer.flush(0.1)
    producer.poll(0.1)
`
const librdkafka =
  (settings: object): Command =>
  (bootstrap, topic) => [
    ...[pythonWith('confluent-kafka'), '-c', LIBRDKAFKA, topic],
    JSON.stringify({ 'bootstrap.servers': bootstrap, ...settings }),
  ]

const KAFKAJS = `
const [topic, settings] = process.argv.slice(1)
const producer = new (require('kafkajs').Kafka)(JSON.parse(settings)).producer(JSON.parse(settings))
producer.connect().then(async () => {
  for (;;) {
    await producer.send({ topic, messages: [{ value: 'value' }] }).catch(() => {})
    await require('node:timers/promises').setTimeout(100)
  }
})
`
const kafkajs =
  (settings: object): Command =>
  (bootstrap, topic) => [
    ...[process.execPath, '-e', KAFKAJS, topic],
    JSON.stringify({ brokers: bootstrap.split(','), ...settings }),
  ]

const producers: Readonly<Record<string, Command>> = {
  'Java, defaults': java(),
  'Java, 3 s timeouts': java('request.timeout.ms=3000', 'socket.connection.setup.timeout.ms=1000'),
  'librdkafka, defaults': librdkafka({}),
  'librdkafka, 3 s timeouts': librdkafka({
    'request.timeout.ms': 3000,
    'socket.timeout.ms': 3000,
    'socket.connection.setup.timeout.ms': 1000,
  }),
  'kafkajs, defaults': kafkajs({}),
  'kafkajs, 3 s timeouts': kafkajs({ requestTimeout: 3000, enforceRequestTimeout: true, metadataMaxAge: 3000 }),
}

export async function timeClients(stage: Stage): Promise<void> {
  const controller = await stage.settle()
  const victim = VOTERS.find((id) => id !== controller)!
  const cwd = fileURLToPath(new URL('.', import.meta.url))
  const running = []
  try {
    for (const [name, commandOf] of Object.entries(producers)) {
      const { topic, successor } = await stage.topicLedBy(victim)
      const [command, ...args] = commandOf(stage.cluster.bootstrap, topic)
      running.push({ name, topic, successor, child: spawn(command!, args, { cwd, stdio: 'ignore' }) })
    }
    for (const { name, topic } of running) {
      await stage.through(victim, (client) =>
        eventually(async () => (await client.listOffset(topic, 0, -1)) > 10, { what: `${name} writes`, everyMs: 200 }),
      )
    }
    const failedMs = Date.now()
    const cable = stage.network.unplug(victim)
    await Promise.all(
      running.map(async ({ name, topic, successor }) => {
        await stage.untilLeads(successor, topic)
        const hasResumed = await stage.through(successor, (client) =>
          eventually(async () => (await client.listOffset(topic, 0, failedMs + MARGIN_MS)) >= 0, {
            what: `${name} resumes`,
            withinMs: WAIT_MS_MAX,
            everyMs: 100,
          }).catch(() => false),
        )
        const seconds = ((Date.now() - failedMs) / 1000).toFixed(1)
        console.log(`${name}: ${hasResumed ? 'resumed after' : 'did not resume within'} ${seconds} s`)
      }),
    )
    cable.heal()
  } finally {
    for (const { child } of running) child.kill('SIGKILL')
  }
}
