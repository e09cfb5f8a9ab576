import { isDefinite } from '../history/definite-errors.ts'
import { BrokerClient, errorOf } from './broker-client.ts'
import { countError } from './client-process.ts'
import type { ClientProcess, WorkloadContext } from './client-process.ts'
import { pauseMs } from '../waiting.ts'
import { produceOnce } from './produce-once.ts'
import { batchOf, valueOf } from './values.ts'

export interface ProducerOptions {
  readonly writer: number
  readonly partition: number
  /** Average pause between two rounds. */
  readonly everyMs: number
}

/** A non-idempotent producer that never retries, so a rejected batch must never appear in the log. */
export class PlainProducer implements ClientProcess {
  readonly #options: ProducerOptions
  readonly #context: WorkloadContext
  readonly #client: BrokerClient
  #stopped = false
  #nextIndex = 0

  constructor(options: ProducerOptions, context: WorkloadContext) {
    this.#options = options
    this.#context = context
    this.#client = new BrokerClient(context.view)
  }

  stop(): void {
    this.#stopped = true
  }

  async run(): Promise<void> {
    while (!this.#stopped) {
      const { random } = this.#context
      if (await this.#connected()) await this.#send(1 + Math.floor(random() * 4))
      await pauseMs(this.#options.everyMs * (0.5 + random()))
    }
    this.#client.close()
  }

  async #connected(): Promise<boolean> {
    const { view } = this.#context
    const leader = view.partition(`${view.topic}-${this.#options.partition}`)?.leader ?? -1
    if (leader < 0) return false
    try {
      await this.#client.to(leader)
      return true
    } catch (error) {
      countError(this.#context, errorOf(error))
      return false
    }
  }

  async #send(count: number): Promise<void> {
    const { history, view } = this.#context
    const { writer, partition } = this.#options
    const values = Array.from({ length: count }, () => valueOf(writer, this.#nextIndex++))
    const operation = history.invoke({
      f: 'send',
      process: `plain ${writer}`,
      key: `${view.topic}-${partition}`,
      values,
      baseOffset: null,
      idempotent: false,
      attempts: 1,
    })
    const answer = await produceOnce(this.#client, view.topic, partition, batchOf(values, null))
    if ('baseOffset' in answer) return operation.ok({ baseOffset: answer.baseOffset })
    countError(this.#context, answer.error)
    return isDefinite(answer.error) ? operation.fail(answer.error) : operation.info(answer.error)
  }
}
