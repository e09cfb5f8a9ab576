/**
 * Prints a schema as Apache Avro's `Schema.toString` does, which is Confluent's canonical text. Unlike Avro's Parsing
 * Canonical Form, it keeps docs, defaults and properties.
 */
import { printJsonInSteps, quoted, type Json, type JsonNumber, type JsonObject } from '../json/json-value.ts'
import { SCHEMA_LIMITS } from '../limits.ts'
import { unsupported } from '../rejection.ts'
import { isPauseDue, mapAll, sortedBy, type Steps, walkAll } from '../steps.ts'
import { isNamed, isPrimitiveName, type AvroType, type Field, type Name, type NamedType } from './avro-type.ts'

export interface AvroPrintOptions {
  /** Types that references define. They are printed by name. */
  readonly known: Pick<ReadonlySet<string>, 'has'>
  /** Sorts properties and aliases. */
  readonly isNormalized: boolean
  /** Leaves out docs and aliases, which Apache Avro ignores when it compares two definitions of a type. */
  readonly isBare?: boolean
  /** Properties to print instead of the parsed ones. */
  readonly replaced?: ReadonlyMap<JsonObject, JsonObject>
}

const COMPLEX_KINDS = new Set(['record', 'enum', 'array', 'map', 'union', 'fixed'])

/** Java's `Double.toString` for a number with a fraction or an exponent. */
function javaNumber(number: JsonNumber): string {
  if (number.isIntegerLiteral) return number.text === '-0' ? '0' : number.text
  const { value } = number
  if (!Number.isFinite(value)) return `"${value}"`
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0'
  const withFraction = (digits: string): string => (digits.includes('.') ? digits : `${digits}.0`)
  if (Math.abs(value) >= 1e-3 && Math.abs(value) < 1e7) return withFraction(String(value))
  const [digits = '', exponent] = value.toExponential().split('e')
  return `${withFraction(digits)}E${Number(exponent)}`
}

function relativeName({ name, namespace, fullName }: Name, enclosing: string): string {
  return namespace === enclosing && !isPrimitiveName(name) && !COMPLEX_KINDS.has(name) ? name : fullName
}

export function printAvro(root: AvroType, options: AvroPrintOptions): Steps<string> {
  return new AvroPrinter(options).print(root, '', 0)
}

function optional(key: string, text: string | undefined): string {
  return text === undefined ? '' : `,"${key}":${quoted(text)}`
}

class AvroPrinter {
  readonly #options: AvroPrintOptions
  readonly #printed = new Set<string>()

  constructor(options: AvroPrintOptions) {
    this.#options = options
  }

  /** `depth` counts levels of JSON. A type is printed at its first use, which can be deeper than its definition. */
  *print(type: AvroType, namespace: string, depth: number): Steps<string> {
    if (depth > SCHEMA_LIMITS.nesting) {
      unsupported(`Invalid Avro schema: the nesting of its types exceeds ${SCHEMA_LIMITS.nesting} levels`)
    }
    if (isPauseDue()) yield
    if (isNamed(type)) return yield* this.#named(type, namespace, depth)
    if (type.kind === 'union') {
      return `[${(yield* walkAll(type.branches, (each) => this.print(each, namespace, depth + 1))).join(',')}]`
    }
    const properties = type.properties.size === 0 ? '' : yield* this.#properties(type.properties)
    if (type.kind === 'array' || type.kind === 'map') {
      const element = yield* this.print(type.element, namespace, depth + 1)
      return `{"type":"${type.kind}","${type.kind === 'array' ? 'items' : 'values'}":${element}${properties}}`
    }
    return properties === '' ? `"${type.kind}"` : `{"type":"${type.kind}"${properties}}`
  }

  *#named(type: NamedType, enclosing: string, depth: number): Steps<string> {
    const { fullName, namespace } = type
    if (this.#options.known.has(fullName) || this.#printed.has(fullName)) return quoted(relativeName(type, enclosing))
    this.#printed.add(fullName)
    let text = `{"type":"${type.kind === 'record' && type.isError ? 'error' : type.kind}","name":${quoted(type.name)}`
    if (namespace !== enclosing) text += optional('namespace', namespace)
    text += this.#doc(type.doc)
    if (type.kind === 'fixed') text += `,"size":${type.size}`
    else if (type.kind === 'enum') {
      text += `,"symbols":${yield* this.#json([...type.symbols])}${optional('default', type.default)}`
    } else {
      const fields = yield* walkAll(type.fields, (each) => this.#field(each, namespace, depth + 3))
      text += `,"fields":[${fields.join(',')}]`
    }
    // A leading dot keeps an alias in the null namespace when the text is parsed again.
    const names = yield* mapAll(type.aliases, (alias) =>
      alias.namespace === '' && namespace !== '' ? `.${alias.name}` : relativeName(alias, namespace),
    )
    return `${text}${yield* this.#properties(type.properties)}${yield* this.#aliases(names)}}`
  }

  *#field(field: Field, namespace: string, depth: number): Steps<string> {
    let text = `{"name":${quoted(field.name)},"type":${yield* this.print(field.type, namespace, depth)}`
    text += this.#doc(field.doc)
    if (field.default !== undefined) text += `,"default":${yield* this.#json(field.default)}`
    if (field.order !== 'ascending') text += optional('order', field.order)
    if (field.aliases.length > 0) text += yield* this.#aliases(field.aliases)
    return `${text}${yield* this.#properties(field.properties)}}`
  }

  #doc(doc: string | undefined): string {
    return this.#options.isBare ? '' : optional('doc', doc)
  }

  *#properties(parsed: JsonObject): Steps<string> {
    const properties = this.#options.replaced?.get(parsed) ?? parsed
    return properties.size === 0 ? '' : `,${(yield* this.#json(properties)).slice(1, -1)}`
  }

  *#aliases(names: readonly string[]): Steps<string> {
    if (names.length === 0 || this.#options.isBare) return ''
    return `,"aliases":${yield* this.#json(this.#options.isNormalized ? yield* sortedBy(names, String) : [...names])}`
  }

  #json(value: Json): Steps<string> {
    return printJsonInSteps(value, { sortKeys: this.#options.isNormalized, number: javaNumber })
  }
}
