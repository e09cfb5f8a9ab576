import { Producer, readPropertiesFile } from '@kavka/client'
import { systemScheduler } from '@kavka/kernel'
import { checkedProperties } from '../../connection/checked-properties.ts'
import { exceptionClass, messageOf } from '../../errors/java-exception.ts'
import { printEvent } from '../../event-line.ts'
import { warningsTo } from '../../log-line.ts'
import { commandHelpOf, readCommand, refuseCommand } from '../../subcommands/read-command.ts'
import { Throttle } from '../../throughput/throttle.ts'
import type { Terminal } from '../../tool.ts'
import { verifiableProducerCommand } from './options.ts'

/** `kafka-verifiable-producer`: produces 0, 1, 2, … and prints the outcome of each record as a JSON line. */
export async function verifiableProducer(args: readonly string[], terminal: Terminal): Promise<number> {
  if (args.length === 0) {
    terminal.out(commandHelpOf(verifiableProducerCommand, terminal))
    return 0
  }
  const command = readCommand(verifiableProducerCommand, args, terminal, 1)
  const [formerFile, file] = [command.text('producer.config'), command.text('commandConfigFile')]
  if (formerFile !== undefined && file !== undefined) {
    refuseCommand(
      verifiableProducerCommand,
      'Options --producer.config and --command-config are mutually exclusive.',
      terminal,
    )
  }
  if (formerFile !== undefined) {
    terminal.out(
      'Option --producer.config has been deprecated and will be removed in a future version. Use --command-config instead.\n',
    )
  }
  const configFile = file ?? formerFile
  const producer = new Producer(
    {
      'bootstrap.servers': command.text('bootstrapServer')!,
      acks: command.number('acks')!,
      retries: 0,
      ...(configFile === undefined ? {} : checkedProperties(readPropertiesFile(configFile), terminal)),
    },
    warningsTo(terminal),
  )
  const createTime = command.number('createTime')!
  return new Run(producer, terminal, {
    topic: command.text('topic')!,
    countMax: command.number('maxMessages')!,
    perSecond: command.number('throughput')!,
    prefix: command.number('valuePrefix') ?? null,
    keys: command.number('repeatingKeys') ?? null,
    createTimeMs: createTime === -1 ? null : createTime,
  }).runToCompletion()
}

interface RunOptions {
  readonly topic: string
  readonly countMax: number
  readonly perSecond: number
  readonly prefix: number | null
  readonly keys: number | null
  readonly createTimeMs: number | null
}

class Run {
  readonly #producer: Producer
  readonly #terminal: Terminal
  readonly #options: RunOptions
  readonly #startMs = systemScheduler.wallMs()
  #sent = 0
  #acked = 0
  #exitCode = 0
  #isStopped = false

  constructor(producer: Producer, terminal: Terminal, options: RunOptions) {
    this.#producer = producer
    this.#terminal = terminal
    this.#options = options
  }

  async runToCompletion(): Promise<number> {
    const { countMax, perSecond } = this.#options
    this.#terminal.onInterrupt((exitCode) => {
      this.#exitCode = exitCode
      this.#isStopped = true
    })
    printEvent(this.#terminal, 'startup_complete')
    const throttle = new Throttle(perSecond)
    const end = countMax < 0 ? Infinity : countMax
    while (!this.#isStopped && this.#sent < end) {
      await this.#send(this.#sent++)
      await throttle.wait(this.#sent)
      // Yield to the event loop, so that responses and Ctrl-C are handled.
      if (this.#sent % 100 === 0) await new Promise<void>((resolve) => systemScheduler.soon(resolve))
    }
    await this.#producer.close()
    printEvent(this.#terminal, 'shutdown_complete')
    const seconds = (systemScheduler.wallMs() - this.#startMs) / 1_000
    printEvent(this.#terminal, 'tool_data', {
      sent: this.#sent,
      acked: this.#acked,
      target_throughput: perSecond,
      avg_throughput: this.#acked / seconds,
    })
    return this.#exitCode
  }

  async #send(index: number): Promise<void> {
    const { topic, prefix, keys, createTimeMs } = this.#options
    const value = prefix === null ? String(index) : `${prefix}.${index}`
    const key = keys === null ? null : String(index % keys)
    const timestamp =
      createTimeMs === null ? {} : { timestamp: createTimeMs + systemScheduler.wallMs() - this.#startMs }
    const record = { topic, key: key === null ? null : Buffer.from(key), value: Buffer.from(value), ...timestamp }
    if (!this.#producer.hasRoomFor(record)) await this.#producer.roomFor(record)
    this.#producer.deliver(record, (error, written) => {
      if (error !== null) {
        printEvent(this.#terminal, 'producer_send_error', {
          key,
          value,
          topic,
          exception: `class ${exceptionClass(error)}`,
          message: messageOf(error),
        })
        return
      }
      this.#acked++
      printEvent(this.#terminal, 'producer_send_success', {
        key,
        value,
        topic,
        partition: written!.partition,
        offset: written!.offset,
      })
    })
  }
}
