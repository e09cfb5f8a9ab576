import { complete } from '../history/definite-errors.ts'
import { BrokerClient } from './broker-client.ts'
import { ClientProcess, countError } from './client-process.ts'
import { produceOnce } from './produce-once.ts'
import { batchOf, valueOf } from './values.ts'

export interface ProducerOptions {
  readonly writer: number
  readonly partition: number
  /** Average pause between two rounds. */
  readonly everyMs: number
}

/** A non-idempotent producer that never retries, so a rejected batch must never appear in the log. */
export class PlainProducer extends ClientProcess<ProducerOptions> {
  readonly #client = new BrokerClient(this.context.view)
  #nextIndex = 0

  async run(): Promise<void> {
    while (!this.isStopped) {
      if (await this.attempt(this.#client.toLeader(this.options.partition)))
        await this.#send(1 + Math.floor(this.context.random() * 4))
      await this.pauseAbout(this.options.everyMs)
    }
    this.#client.close()
  }

  async #send(count: number): Promise<void> {
    const { history, view } = this.context
    const { writer, partition } = this.options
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
    countError(this.context, answer.error)
    complete(operation, answer.error)
  }
}
