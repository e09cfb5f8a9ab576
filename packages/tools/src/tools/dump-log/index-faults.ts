import { resolve } from 'node:path'
import { javaStringHash } from '@kavka/protocol'
import { inHashOrder } from '../../text/java-hash-order.ts'

/** Collects mismatching pairs of values by file. They are printed after the dump. */
export class IndexFaults {
  readonly #title: string
  readonly #describe: (first: number, second: number) => string
  readonly #pairs = new Map<string, [number, number][]>()

  constructor(title: string, describe: (first: number, second: number) => string) {
    this.#title = title
    this.#describe = describe
  }

  add(path: string, first: number, second: number): void {
    const file = resolve(path)
    this.#pairs.getOrInsert(file, []).push([first, second])
  }

  toString(): string {
    return inHashOrder([...this.#pairs.keys()], javaStringHash)
      .map((file) => {
        const lines = this.#pairs.get(file)!.map(([first, second]) => `${this.#describe(first, second)}\n`)
        return `${this.#title}${file}\n${lines.join('')}`
      })
      .join('')
  }
}
