/**
 * Runs third-party consumers as child processes. All report their progress in the format of Kafka's VerifiableConsumer.
 */
import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { kafkaClasspath, spawnTool } from '../../support/apache-kafka/kafka-tools.ts'
import { GoProgram } from '../go-program.ts'
import { pythonWith } from '../python-environment.ts'

const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url))
const franzGo = new GoProgram(new URL('franz-go/', import.meta.url), 'franz-go-consumer')

/** A client library that can join a group. */
export interface Client {
  readonly name: string
  /** Throws an error that names any missing prerequisite. */
  install(): void
  spawn(bootstrap: string, topic: string, group: string): ChildProcess
}

export const javaClient: Client = {
  name: 'the Java client',
  install: () => void kafkaClasspath(),
  spawn: (bootstrap, topic, group) =>
    spawnTool('kafka-verifiable-consumer', [
      '--bootstrap-server',
      bootstrap,
      '--topic',
      topic,
      '--group-id',
      group,
      '--group-protocol',
      'consumer',
      '--reset-policy',
      'earliest',
    ]),
}

export const librdkafka = librdkafkaWith('consumer')
export const classicLibrdkafka = librdkafkaWith('classic')

function librdkafkaWith(protocol: 'classic' | 'consumer'): Client {
  return {
    name: protocol === 'classic' ? 'librdkafka with the classic protocol' : 'librdkafka',
    install: () => void pythonWith('confluent-kafka'),
    spawn: (bootstrap, topic, group) =>
      spawn(pythonWith('confluent-kafka'), [here('librdkafka.py'), bootstrap, topic, group, protocol]),
  }
}

export const franzGoClient: Client = {
  name: 'franz-go',
  install: () => franzGo.build(),
  spawn: (bootstrap, topic, group) => spawn(franzGo.path, [bootstrap, topic, group]),
}

interface Said {
  readonly name: string
  readonly partitions?: readonly {
    readonly partition: number
    readonly minOffset: number
    readonly maxOffset: number
  }[]
}

/** A running member, which reports each offset range that it reads. */
export class Member {
  readonly client: string
  readonly #process: ChildProcess
  #complaints = ''
  hasPartitions = false

  constructor(
    client: Client,
    group: { readonly bootstrap: string; readonly topic: string; readonly id: string },
    read: (partition: number, from: number, to: number) => void,
  ) {
    this.client = client.name
    this.#process = client.spawn(group.bootstrap, group.topic, group.id)
    this.#process.stderr!.on(
      'data',
      (chunk: Buffer) => (this.#complaints = (this.#complaints + chunk.toString()).slice(-4_000)),
    )
    createInterface({ input: this.#process.stdout! }).on('line', (line) => {
      const said = JSON.parse(line) as Said
      if (said.name === 'partitions_assigned') this.hasPartitions = true
      if (said.name !== 'records_consumed') return
      for (const { partition, minOffset, maxOffset } of said.partitions ?? []) read(partition, minOffset, maxOffset)
    })
  }

  assertAlive(): void {
    if (this.#process.exitCode !== null)
      throw new Error(`${this.client} has ended with ${this.#process.exitCode}: ${this.#complaints}`)
  }

  async end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    if (this.#process.exitCode !== null || this.#process.signalCode !== null) return
    const ended = once(this.#process, 'exit')
    this.#process.kill(signal)
    await ended
  }
}
