/** A message of descriptor.proto that is read one level at a time. The binary reader checks the types of its fields. */
import { excerpt, reject } from '../../rejection.ts'
import { charge, type Steps, walkAll } from '../../steps.ts'
import { readContext, readMessage } from '../codec/binary-reader.ts'
import { PROTOBUF_LIMITS } from '../syntax/limits.ts'
import type { OptionNode } from '../syntax/syntax-tree.ts'
import type { LinkedFile, MessageType, MessageValue, Value } from '../types/linked-types.ts'
import { optionNodes } from './option-values.ts'

export class Descriptor {
  /** The number of enclosing messages. */
  readonly depth: number
  readonly #type: MessageType
  readonly #extensionsOf: LinkedFile['extensionsOf']
  readonly #values: MessageValue

  constructor(type: MessageType, bytes: Uint8Array, extensionsOf: LinkedFile['extensionsOf'], depth = 0) {
    this.depth = depth
    this.#type = type
    this.#extensionsOf = extensionsOf
    this.#values = read(type, bytes, new Map(), true)
  }

  has(name: string): boolean {
    return this.#get(name) !== undefined
  }

  text(name: string): string {
    return (this.#get(name) ?? '') as string
  }

  /** Text that is printed without quotes. */
  token(name: string): string {
    const text = this.text(name)
    return /^[\w.+-]+$/.test(text) ? text : reject(`the descriptor has the invalid ${name} "${excerpt(text)}"`)
  }

  number(name: string): number {
    return Number(this.#get(name) ?? 0)
  }

  list(name: string): Value[] {
    return (this.#get(name) ?? []) as Value[]
  }

  children<Node>(name: string, convert: (child: Descriptor) => Steps<Node>): Steps<Node[]> {
    return walkAll(this.list(name), (bytes) =>
      convert(new Descriptor(this.#typeOf(name), bytes as Uint8Array, this.#extensionsOf, this.depth + 1)),
    )
  }

  *options(): Steps<OptionNode[]> {
    const bytes = this.#get('options') as Uint8Array | undefined
    return bytes === undefined
      ? []
      : yield* optionNodes(read(this.#typeOf('options'), bytes, this.#extensionsOf, false))
  }

  #get(name: string): Value | Value[] | undefined {
    const field = this.#type.fieldsByName.get(name)
    return field && this.#values.get(field)
  }

  #typeOf(name: string): MessageType {
    return this.#type.fieldsByName.get(name)?.message as MessageType
  }
}

function read(type: MessageType, bytes: Uint8Array, extensionsOf: LinkedFile['extensionsOf'], isShallow: boolean) {
  const budget = { values: 0, max: PROTOBUF_LIMITS.descriptorValues }
  const message = readMessage(type, bytes, { ...readContext(type, extensionsOf, 'decode'), budget, isShallow })
  charge(1 + budget.values / 4)
  return message
}
