/** Transactional copiers that run as child processes until they are stopped. */
import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { Kafka, logLevel } from 'kafkajs'
import type { Admin } from 'kafkajs'
import { spawnTool } from '../../support/apache-kafka/kafka-tools.ts'
import { eventually } from '../../support/process/eventually.ts'
import { GoProgram } from '../go-program.ts'

const kafkajsCopier = fileURLToPath(new URL('kafkajs-copier.ts', import.meta.url))
export const franzGoCopier = new GoProgram(new URL('franz-go/', import.meta.url), 'franz-go-copier')

/** The copier from Kafka's system tests. It counts transaction markers as remaining records, so it never exits. */
export function copyWithJava(bootstrap: string, from: string, to: string): Promise<void> {
  return copyToTheEnd(
    spawnTool('transactional-message-copier', [
      '--broker-list',
      bootstrap,
      '--input-topic',
      from,
      '--input-partition',
      '-1',
      '--output-topic',
      to,
      '--transactional-id',
      to,
      '--consumer-group',
      to,
      '--transaction-size',
      '50',
      '--enable-random-aborts',
      '--group-mode',
    ]),
    { bootstrap, from, to },
  )
}

export function copyWithKafkajs(bootstrap: string, from: string, to: string): Promise<void> {
  return copyToTheEnd(spawn(process.execPath, [kafkajsCopier, bootstrap, from, to]), { bootstrap, from, to })
}

export function copyWithFranzGo(bootstrap: string, from: string, to: string): Promise<void> {
  return copyToTheEnd(spawn(franzGoCopier.path, [bootstrap, from, to]), { bootstrap, from, to })
}

interface Copied {
  readonly bootstrap: string
  readonly from: string
  /** The target topic, also used as the group ID. */
  readonly to: string
}

/** Stops the copier once its group has committed the whole input. */
async function copyToTheEnd(copier: ChildProcess, { bootstrap, from, to }: Copied): Promise<void> {
  let output = ''
  for (const stream of [copier.stdout!, copier.stderr!])
    stream.on('data', (chunk: Buffer) => (output += chunk.toString()))
  const hasEnded = (): boolean => copier.exitCode !== null
  const admin = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING }).admin()
  try {
    await admin.connect()
    await eventually(
      () => {
        if (hasEnded()) throw new Error(`the copier ended with ${copier.exitCode}: ${output.slice(-3000)}`)
        return isAtEnd(admin, to, from)
      },
      { what: `everything is copied to ${to}`, withinMs: 120_000, everyMs: 100, fatal: hasEnded },
    )
  } finally {
    copier.kill('SIGKILL')
    await admin.disconnect()
  }
}

/** The last offset is a transaction marker, which the committed offset may or may not include. */
async function isAtEnd(admin: Admin, groupId: string, topic: string): Promise<boolean> {
  const [committed] = await admin.fetchOffsets({ groupId, topics: [topic] })
  const ends = await admin.fetchTopicOffsets(topic)
  const offsets = new Map(committed?.partitions.map(({ partition, offset }) => [partition, Number(offset)]))
  return ends.every(({ partition, high }) => (offsets.get(partition) ?? -1) >= Number(high) - 1)
}
