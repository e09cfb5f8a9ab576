import type { ChildProcess } from 'node:child_process'
import { createInterface } from 'node:readline'
import { spawnTool } from '../../support/apache-kafka/kafka-tools.ts'

interface Told {
  readonly name: string
  readonly value?: string
  readonly success?: boolean
  readonly partitions?: readonly { readonly partition: number; readonly offsets?: readonly number[] }[]
}

/** A share group member that runs Kafka's `KafkaShareConsumer` and reports received and acknowledged records. */
export class ShareReader {
  readonly received: string[] = []
  /** `partition:offset` of every record whose acknowledgement a broker has confirmed. */
  readonly acknowledged: string[] = []
  readonly #process: ChildProcess
  #errors = ''

  constructor(bootstrap: string, topic: string, group: string) {
    this.#process = spawnTool('kafka-verifiable-share-consumer', [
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
      '--verbose',
    ])
    this.#process.stderr!.on('data', (chunk: Buffer) => (this.#errors += chunk.toString()))
    createInterface({ input: this.#process.stdout! }).on('line', (line) => {
      if (line.startsWith('{')) this.#hear(JSON.parse(line) as Told)
    })
  }

  get errors(): string {
    return this.#errors.slice(-3000)
  }

  /** Simulates a crash, so that this member's unacknowledged records are redelivered to other members. */
  kill(): void {
    this.#process.kill('SIGKILL')
  }

  #hear({ name, value, success, partitions = [] }: Told): void {
    if (name === 'record_data') this.received.push(value!)
    if (name !== 'offsets_acknowledged' || success !== true) return
    for (const { partition, offsets = [] } of partitions)
      this.acknowledged.push(...offsets.map((offset) => `${partition}:${offset}`))
  }
}
