/** Tracks where a codec is in a message, for error messages and for the nesting limit. */
import { excerpt, reject } from '../../rejection.ts'
import { PROTOBUF_LIMITS } from '../syntax/limits.ts'

export class FieldPath {
  /** Field names, map keys and array indexes. */
  readonly steps: (string | number)[]
  #depth = 0

  constructor(root: string) {
    this.steps = [root]
  }

  enterMessage(): void {
    const max = PROTOBUF_LIMITS.payloadDepth
    if (++this.#depth > max) this.fail(`messages are nested more than ${max} levels deep`)
  }

  leaveMessage(): void {
    this.#depth--
  }

  at<T>(step: string | number, walk: () => T): T {
    this.steps.push(step)
    const result = walk()
    this.steps.pop()
    return result
  }

  fail(reason: string): never {
    const path = this.steps.map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`)).join('')
    reject(`${excerpt(path.slice(1), 200)}: ${reason}`)
  }
}
