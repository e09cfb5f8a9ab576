/**
 * Runs share group members as child processes. All report deliveries and acceptances in the format of Kafka's
 * VerifiableShareConsumer.
 */
import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { kafkaClasspath, spawnTool } from '../../support/apache-kafka/kafka-tools.ts'
import { pythonWith } from '../python-environment.ts'
import type { Deliveries } from './deliveries.ts'

export interface ShareClient {
  readonly name: string
  /** Throws an error that names any missing prerequisite. */
  install(): void
  spawn(bootstrap: string, topic: string, group: string): ChildProcess
}

export const javaShareClient: ShareClient = {
  name: 'the Java client',
  install: () => void kafkaClasspath(),
  spawn: (bootstrap, topic, group) =>
    spawnTool('kafka-verifiable-share-consumer', [
      '--bootstrap-server',
      bootstrap,
      '--topic',
      topic,
      '--group-id',
      group,
      '--acknowledgement-mode',
      'sync',
      '--offset-reset-strategy',
      'earliest',
    ]),
}

export const librdkafkaShareClient: ShareClient = {
  name: 'librdkafka',
  install: () => void pythonWith('confluent-kafka'),
  spawn: (bootstrap, topic, group) =>
    spawn(pythonWith('confluent-kafka'), [
      fileURLToPath(new URL('librdkafka.py', import.meta.url)),
      bootstrap,
      topic,
      group,
    ]),
}

interface Said {
  readonly name: string
  readonly success?: boolean
  readonly partitions?: readonly { readonly partition: number; readonly offsets: readonly number[] }[]
}

export class ShareMember {
  readonly #client: string
  readonly #process: ChildProcess
  #complaints = ''

  constructor(
    client: ShareClient,
    { bootstrap, topic, group }: Record<'bootstrap' | 'topic' | 'group', string>,
    deliveries: Deliveries,
  ) {
    this.#client = client.name
    this.#process = client.spawn(bootstrap, topic, group)
    this.#process.stderr!.on(
      'data',
      (chunk: Buffer) => (this.#complaints = (this.#complaints + chunk.toString()).slice(-4_000)),
    )
    createInterface({ input: this.#process.stdout! }).on('line', (line) => {
      const { name, success, partitions = [] } = JSON.parse(line) as Said
      for (const { partition, offsets } of partitions) {
        if (name === 'records_consumed')
          for (const offset of offsets) deliveries.delivered(partition, offset, client.name)
        if (name === 'offsets_acknowledged' && success === true)
          for (const offset of offsets) deliveries.accepted(partition, offset)
      }
    })
  }

  assertAlive(): void {
    if (this.#process.exitCode !== null)
      throw new Error(`${this.#client} has ended with ${this.#process.exitCode}: ${this.#complaints}`)
  }

  async end(): Promise<void> {
    if (this.#process.exitCode !== null || this.#process.signalCode !== null) return
    const ended = once(this.#process, 'exit')
    this.#process.kill('SIGKILL')
    await ended
  }
}
