/** Generates a topology together with the batch computation of its results. */
import type { Random } from '@kavka/kernel'
import { JoinWindows, SessionWindows, TimeWindows } from '@kavka/streams'
import type { KStream, Serde, Windowed } from '@kavka/streams'
import { MINUTE } from '../../streams/event-topics.ts'
import type { Event } from '../../streams/event-topics.ts'
import { add, join, pair, sessions, timeWindows } from './batch-operators.ts'

export type Numbers = KStream<string, number>

export interface Parts {
  readonly source: (topic: string) => Numbers
  readonly serdes: { readonly key: Serde<string>; readonly value: Serde<number> }
  readonly pause: () => Promise<void>
}

export interface Pipeline {
  readonly description: string
  readonly expected: readonly Event[]
  readonly build: (parts: Parts) => Numbers
}

const nameOf = ({ key, window }: Windowed<string>): string => `${key}@${window.start}`

export class RandomTopology {
  readonly #random: Random
  readonly #inputs: ReadonlyMap<string, readonly Event[]>
  readonly #grace: number
  #names = 0

  constructor(random: Random, inputs: ReadonlyMap<string, readonly Event[]>, grace: number) {
    this.#random = random
    this.#inputs = inputs
    this.#grace = grace
  }

  /** The last window is a checksum of everything before it. The last result of each key counts. */
  generate(): Pipeline {
    const input = this.#pipeline(1 + this.#random.below(3))
    return this.#timeWindows(this.#rekey(input), this.#pick(['update', 'close'] as const))
  }

  #pipeline(depth: number): Pipeline {
    if (depth === 0) {
      const [topic, expected] = this.#pick([...this.#inputs])
      return { description: topic, expected, build: ({ source }) => source(topic) }
    }
    const input = this.#stateless(this.#pipeline(depth - 1))
    const other = (): Pipeline => this.#stateless(this.#pipeline(this.#random.below(depth)))
    return this.#pick([
      () => this.#rekey(this.#timeWindows(input, 'close')),
      () => this.#rekey(this.#sessions(input)),
      () => this.#join(input, other()),
      () => this.#join(other(), input),
      () => this.#merge(input, other()),
    ])()
  }

  #stateless(input: Pipeline): Pipeline {
    const { description, expected, build } = input
    const name = this.#name()
    return this.#pick<Pipeline>([
      input,
      this.#rekey(input),
      this.#rekey(input),
      {
        description: `filter(${description})`,
        expected: expected.filter(({ value }) => value % 3 > 0),
        build: (parts) => build(parts).filter((_, value) => value % 3 > 0),
      },
      {
        description: `async(${description})`,
        expected,
        build: (parts) => build(parts).mapValuesAsync((value) => parts.pause().then(() => value)),
      },
      {
        description: `repartition(${description})`,
        expected,
        build: (parts) => build(parts).repartition({ name, ...parts.serdes }),
      },
    ])
  }

  #rekey({ description, expected, build }: Pipeline): Pipeline {
    const keys = this.#pick([2, 5, 7])
    return {
      description: `rekey(${description})`,
      expected: expected.map(({ value, time }) => ({ key: `k${value % keys}`, value, time })),
      build: (parts) => build(parts).selectKey((_, value) => `k${value % keys}`),
    }
  }

  #timeWindows({ description, expected, build }: Pipeline, emit: 'update' | 'close'): Pipeline {
    const [store, advance] = [this.#name(), this.#duration()]
    const size = advance * this.#pick([1, 2])
    const windows = TimeWindows.of(size, { advance, grace: this.#grace })
    return {
      description: `windows(${description})`,
      expected: timeWindows(expected, size, advance),
      build: (parts) =>
        build(parts)
          .groupByKey(parts.serdes)
          .windowedBy(windows, { emit })
          .reduce(add, { store })
          .toStream()
          .map((key, sum) => [nameOf(key), sum!]),
    }
  }

  #sessions({ description, expected, build }: Pipeline): Pipeline {
    const [store, gap] = [this.#name(), this.#duration()]
    const windows = SessionWindows.of(gap, { grace: this.#grace })
    return {
      description: `sessions(${description})`,
      expected: sessions(expected, gap),
      build: (parts) =>
        build(parts)
          .groupByKey(parts.serdes)
          .windowedBy(windows, { emit: 'close' })
          .reduce(add, { store })
          .toStream()
          .map((key, sum) => [nameOf(key), sum!]),
    }
  }

  #join(left: Pipeline, right: Pipeline): Pipeline {
    const [name, difference] = [this.#name(), this.#duration()]
    const kind = this.#pick(['join', 'leftJoin', 'outerJoin'] as const)
    const windows = JoinWindows.of(difference, { grace: this.#grace })
    return {
      description: `${kind}(${left.description}, ${right.description})`,
      expected: join(kind, left.expected, right.expected, difference),
      build: (parts) => {
        const stream = left.build(parts)
        const options = { name, ...parts.serdes, otherValue: parts.serdes.value }
        return stream[kind as 'join'](right.build(parts), pair, windows, options)
      },
    }
  }

  #merge(left: Pipeline, right: Pipeline): Pipeline {
    return {
      description: `merge(${left.description}, ${right.description})`,
      expected: [...left.expected, ...right.expected],
      build: (parts) => left.build(parts).merge(right.build(parts)),
    }
  }

  #duration(): number {
    return this.#pick([1, 4, 10]) * MINUTE
  }

  #name(): string {
    return `n${this.#names++}`
  }

  #pick<Choice>(choices: readonly Choice[]): Choice {
    return choices[this.#random.below(choices.length)]!
  }
}
