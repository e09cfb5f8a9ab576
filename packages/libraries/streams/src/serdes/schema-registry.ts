import { TopologyError } from '../types/errors.ts'
import type {
  AvroSerdeOptions,
  ProtobufSerdeOptions,
  RegistrySerdeOptions,
  SchemaRegistryOptions,
} from '../types/registry.ts'
import type { Serde } from '../types/serde.ts'
import { avroFormat, type Format, JSON_SCHEMA_FORMAT, protobufFormat } from './registry-formats.ts'
import { RegistryHttp } from './registry-http.ts'
import { RegistrySchemas } from './registry-schemas.ts'
import { RegistrySerde } from './registry-serde.ts'

/** By option: what it must be, and the check. Errors never show a value, because it can be a secret. */
type Rules = Readonly<Record<string, readonly [string, (value: unknown) => boolean]>>

const isString = (value: unknown): value is string => typeof value === 'string' && value !== ''
const fieldsOf = (value: unknown): Record<string, unknown> => Object(value) as Record<string, unknown>

const REGISTRY_RULES: Rules = {
  url: [
    'an http or https URL, or a list of them',
    (value) => isString(value) || (Array.isArray(value) && value.length > 0),
  ],
  auth: ['{ username, password } or { token }', isAuth],
  ssl: ['an object', (value) => typeof value === 'object'],
  retryTimeout: ['a number of milliseconds', (value) => typeof value === 'number' && value >= 0],
}
const SERDE_RULES: Rules = {
  schema: ['a string or an object', (value) => isString(value) || (typeof value === 'object' && value !== null)],
  references: ['a list of { name, subject, version }', (value) => Array.isArray(value) && value.every(isReference)],
  autoRegister: ['a boolean', (value) => typeof value === 'boolean'],
}

/** Creates serdes in Confluent's wire format. They share one cache. `T` is not checked against the schema. */
export class SchemaRegistry {
  readonly #schemas: RegistrySchemas

  constructor(options: SchemaRegistryOptions) {
    check('SchemaRegistry', options, REGISTRY_RULES)
    const { url } = options
    const isMock = typeof url === 'string' && url.startsWith('mock://')
    this.#schemas = new RegistrySchemas(
      isMock
        ? null
        : new RegistryHttp(
            [url].flat().map((text) => urlOf(text, options)),
            options,
          ),
    )
  }

  /** Bytes are a Buffer, a union is the value of its branch, and a logical type is its underlying type. */
  avro<T = unknown>(options: AvroSerdeOptions = {}): Serde<T> {
    check('avro', options, {
      ...SERDE_RULES,
      longs: ['number or bigint', (value) => value === 'number' || value === 'bigint'],
    })
    return this.#serde('avro', avroFormat(options.longs ?? 'number'), options)
  }

  /** Values follow the proto3 JSON mapping: camel-case names, 64-bit integers as strings, and bytes in Base64. */
  protobuf<T = unknown>(options: ProtobufSerdeOptions = {}): Serde<T> {
    check('protobuf', options, { ...SERDE_RULES, schema: ['a string', isString], message: ['a string', isString] })
    return this.#serde('protobuf', protobufFormat(options.message), options)
  }

  /** Values are validated when they are written. */
  jsonSchema<T = unknown>(options: RegistrySerdeOptions = {}): Serde<T> {
    check('jsonSchema', options, SERDE_RULES)
    return this.#serde('jsonSchema', JSON_SCHEMA_FORMAT, options)
  }

  #serde<T>(method: string, format: Format, options: RegistrySerdeOptions): Serde<T> {
    const hasReferences = (options.references ?? []).length > 0
    if (options.schema === undefined && hasReferences) throw new TopologyError(`${method}(): references needs schema`)
    if (this.#schemas.isMock && (options.schema === undefined || hasReferences)) {
      throw new TopologyError(
        `${method}(): a mock:// registry has no subjects, so it needs a schema without references`,
      )
    }
    return new RegistrySerde(this.#schemas, format, options)
  }
}

function check(method: string, options: unknown, rules: Rules): void {
  if (typeof options !== 'object' || options === null) throw new TopologyError(`${method}(): options must be an object`)
  for (const [name, value] of Object.entries(options)) {
    const rule = Object.hasOwn(rules, name) ? rules[name] : undefined
    if (!rule) throw new TopologyError(`${method}(): unknown option ${name}; use ${Object.keys(rules).join(', ')}`)
    if (value !== undefined && !rule[1](value)) throw new TopologyError(`${method}(): ${name} must be ${rule[0]}`)
  }
}

function isAuth(value: unknown): boolean {
  const { token, username, password } = fieldsOf(value)
  if (!('token' in fieldsOf(value))) return isString(username) && typeof password === 'string'
  return username === undefined && (isString(token) || typeof token === 'function')
}

function isReference(value: unknown): boolean {
  const { name, subject, version } = fieldsOf(value)
  return isString(name) && isString(subject) && Number.isSafeInteger(version)
}

function urlOf(text: string, { ssl }: SchemaRegistryOptions): URL {
  const url = URL.canParse(text) ? new URL(text) : null
  if (url === null || !['http:', 'https:'].includes(url.protocol)) {
    throw new TopologyError('SchemaRegistry(): url must start with http:// or https://, such as http://localhost:8081')
  }
  if (ssl !== undefined && url.protocol === 'http:') throw new TopologyError('SchemaRegistry(): ssl needs an https URL')
  return url
}
