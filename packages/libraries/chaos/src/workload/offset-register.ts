import { ClientProcess, countError } from './client-process.ts'
import { CoordinatorClient } from './coordinator-client.ts'

const EVERY_MS = 60
const NO_GENERATION = -1

export interface RegisterOptions {
  readonly group: string
  readonly partition: number
}

/** Sequentially commits unique offsets for a group without members. */
export class OffsetCommitter extends ClientProcess<RegisterOptions> {
  readonly #client = new CoordinatorClient(this.options.group, this.context)
  #next = 0

  async run(): Promise<void> {
    while (!this.isStopped) {
      await this.#client.attempt(() => this.#commit())
      await this.pauseAbout(EVERY_MS * this.context.slowdown)
    }
  }

  async #commit(): Promise<void> {
    const [register, offset] = [registerOf(this.options), this.#next++]
    const operation = this.context.history.invoke({ f: 'commit', process: `commit ${register}`, register, offset })
    const commit = { memberId: '', epoch: NO_GENERATION, partition: this.options.partition, offset }
    const error = await this.#client.commit(8, operation, commit)
    if (error === 'NONE') return
    countError(this.context, `commit ${error}`)
    this.#client.forget()
  }
}

/** Polls the committed offset. */
export class OffsetReader extends ClientProcess<RegisterOptions> {
  readonly #client = new CoordinatorClient(this.options.group, this.context)

  async run(): Promise<void> {
    while (!this.isStopped) {
      await this.read()
      await this.pauseAbout(EVERY_MS * this.context.slowdown)
    }
  }

  /** Returns true if the coordinator responded. */
  async read(): Promise<boolean> {
    const register = registerOf(this.options)
    const answer = await this.#client.attempt(async () => {
      const operation = this.context.history.draft({
        f: 'committed',
        process: `read ${register}`,
        register,
        offset: -1,
      })
      const offset = await this.#client.committed(8, this.options.partition, {}, false)
      if (typeof offset === 'number') operation.ok({ offset })
      else countError(this.context, `offset fetch ${offset}`)
      return offset
    })
    if (typeof answer === 'string') this.#client.forget()
    return typeof answer === 'number'
  }
}

function registerOf({ group, partition }: RegisterOptions): string {
  return `${group}/${partition}`
}
