/** Generates two related Avro schemas from a seed. */
import { type Choices, relatedPair } from './related-pair.ts'

const PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string']
const DEFAULTS: Readonly<Record<string, unknown>> = {
  null: null,
  boolean: true,
  int: 1,
  long: -2,
  float: 0.5,
  double: 1e21,
  bytes: 'ÿ',
  string: 'a\u001f"',
  array: [],
  map: {},
}

interface Generated {
  readonly json: unknown
  /** The name as a branch of a union. Null for a union. */
  readonly branch: string | null
  readonly default: unknown
}

export function avroPair(seed: number): [string, string] {
  return relatedPair(seed, 0.06, (choices) => JSON.stringify(new Generator(choices).type('', 3).json))
}

class Generator {
  readonly #pick: Choices
  readonly #names: string[] = []

  constructor(pick: Choices) {
    this.#pick = pick
  }

  type(path: string, depth: number): Generated {
    const nested = ['record', 'record', 'record', 'union', 'union', 'array', 'map']
    const leaves = ['primitive', 'primitive', 'primitive', 'enum', 'fixed', 'name']
    const kind = this.#pick(`${path}kind`, depth === 0 ? leaves : path === '' ? nested : [...nested, ...leaves])
    if (kind === 'record' || kind === 'enum' || kind === 'fixed') return this.#named(kind, path, depth)
    if (kind === 'union') {
      const candidates = ['u', 'v', 'w']
        .slice(this.#pick(`${path}size`, [0, 1, 2]))
        .map((step) => this.type(path + step, depth - 1))
      // A dropped candidate can define a name that is used later. Both parsers must then reject the schema.
      const branches = candidates.filter(
        ({ branch }, at) => branch !== null && candidates.findIndex((other) => other.branch === branch) === at,
      )
      return { json: branches.map(({ json }) => json), branch: null, default: branches.at(-1)?.default }
    }
    if (kind === 'array' || kind === 'map') {
      const json = { [kind === 'array' ? 'items' : 'values']: this.type(`${path}e`, depth - 1).json, type: kind }
      return { json, branch: kind, default: DEFAULTS[kind] }
    }
    if (kind === 'name' && this.#names.length > 0) {
      const name = this.#pick(`${path}use`, this.#names)
      return { json: name, branch: name, default: undefined }
    }
    const type = this.#pick(`${path}primitive`, PRIMITIVES)
    return {
      json: this.#pick(`${path}form`, [type, type, { type }, { z: 1.5, type, y: [{}] }]),
      branch: type,
      default: DEFAULTS[type],
    }
  }

  #named(type: string, path: string, depth: number): Generated {
    const name = `${this.#pick(`${path}space`, ['a', 'a', 'a.b'])}.${this.#pick(`${path}name`, ['X', 'Y'])}${path}`
    const aliases = this.#pick(`${path}aliases`, [undefined, [`X${path}`, `a.Y${path}`]])
    const head = { aliases, name, type, doc: this.#pick(`${path}doc`, [undefined, undefined, 'é']) }
    this.#names.push(name)
    if (type === 'fixed')
      return { json: { ...head, size: this.#pick(`${path}size`, [0, 2]) }, branch: name, default: undefined }
    if (type === 'enum') {
      const symbols = this.#pick(`${path}symbols`, [['A'], ['A', 'B'], ['C', 'A']])
      return {
        json: { ...head, symbols, default: this.#pick(`${path}default`, [undefined, 'A']) },
        branch: name,
        default: 'A',
      }
    }
    const fields = ['f', 'g', 'h']
      .filter((step) => this.#pick(`${path}${step}has`, [true, true, false]))
      .map((step) => {
        const at = path + step
        const number = this.#pick(`${at}field`, [1, 2])
        const field = this.type(at, depth - 1)
        return {
          type: field.json,
          aliases: this.#pick(`${at}alias`, [undefined, [`${step}${3 - number}`]]),
          name: `${step}${number}`,
          default: this.#pick(`${at}hasDefault`, [undefined, field.default]),
          order: this.#pick(`${at}order`, [undefined, undefined, undefined, 'ascending', 'ignore']),
        }
      })
    return { json: { ...head, fields }, branch: name, default: undefined }
  }
}
