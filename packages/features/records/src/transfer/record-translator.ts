/** Turns the lines of any export into records whose schema IDs are valid in the target, or rejects them. */
import { ClientError, leaderSource, readRecords } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { Schema } from '@kavka/schemas'
import { payloadOf, readFramed, writeFramed } from '@kavka/schemas/wire'
import { withoutSchemaHeader } from '../codecs/index.ts'
import type { SchemaName } from '../codecs/index.ts'
import { exactJsonOf, InvalidInput } from '../json-lines/index.ts'
import type { ExportHeader, Line, RecordLine } from '../json-lines/index.ts'
import { apparentSchemaOf, idHeaderOf, INT64_BYTES, PARTS, withSchemaName } from './schema-names.ts'
import type { Part } from './schema-names.ts'
import { TargetSchemas } from './target-schemas.ts'
import type { MissingSchema, TargetRegistry } from './target-schemas.ts'

export interface TranslatorOptions {
  readonly topic: string
  readonly client: KafkaClient
  /** Called only when a record needs the registry. Resolves with null if the target's registry is not known. */
  readonly registry: () => Promise<TargetRegistry | null>
  /** The source and the target share their schema IDs, or the records have none. */
  readonly keepsSchemaIds: boolean
  /** Decoded values without stored bytes have readable Avro logical types. */
  readonly hasLogicalTypes: boolean
  /** The caller encodes these parts, so their text stays as it is. */
  readonly textParts?: readonly Part[]
}

interface Export {
  readonly header: ExportHeader
  readonly schemas: TargetSchemas
  readonly denied: Set<SchemaName>
}

/** Registries count IDs up from 1, 100,001 or 1,000,001. */
const LIKELY_ID_MAX = 2 ** 24
const CACHED_MAX = 100_000
const KEEP_ADVICE = 'If both clusters use the same schema IDs, or the bytes have none, add --keep-schema-ids'

export class RecordTranslator {
  readonly #options: TranslatorOptions
  readonly #parts: readonly Part[]
  /** Each export in the input has its own IDs. */
  readonly #exports: Export[] = []
  #nextExport = 0
  #current: Export | null = null
  readonly #loaded = new Map<string, unknown>()

  constructor(options: TranslatorOptions) {
    this.#options = options
    this.#parts = PARTS.filter((part) => options.textParts?.includes(part) !== true)
  }

  /** Starts another pass over the same input. The schemas of the earlier pass stay known. */
  rewind(): void {
    this.#nextExport = 0
    this.#current = null
  }

  /** IDs are rewritten only after `registerSchemas`, so the first pass checks the records. Throws `InvalidInput`. */
  async translate(lines: readonly Line[]): Promise<RecordLine[]> {
    const records: RecordLine[] = []
    for (const line of lines) {
      if (line.kind !== 'record') {
        this.#follow(line)
        continue
      }
      let record = line
      for (const part of this.#parts) {
        let next = this.#translate(record, part)
        while (next instanceof Promise) {
          await next
          next = this.#translate(record, part)
        }
        record = next
      }
      records.push(record)
    }
    return records
  }

  async missingSchemas(): Promise<MissingSchema[]> {
    const missing: MissingSchema[][] = []
    for (const schemas of this.#toRegister()) missing.push(await schemas.missing(await this.#registry()))
    return missing.flat()
  }

  async registerSchemas(): Promise<void> {
    for (const schemas of this.#toRegister()) await schemas.register(await this.#registry())
  }

  #toRegister(): TargetSchemas[] {
    return this.#options.keepsSchemaIds ? [] : this.#exports.map(({ schemas }) => schemas).filter((one) => !one.isEmpty)
  }

  async #registry(): Promise<TargetRegistry> {
    const registry = await this.#options.registry()
    if (registry !== null) return registry
    throw new InvalidInput(
      `the records have schemas, but the schema registry of the target is not known: pass its URL. ${KEEP_ADVICE}`,
    )
  }

  #follow(line: Exclude<Line, RecordLine>): void {
    if (line.kind === 'export') {
      const schemas = new TargetSchemas(line.export.topic, this.#options.topic)
      this.#current = this.#exports[this.#nextExport++] ??= { header: line.export, schemas, denied: new Set() }
    } else if (line.kind === 'end') this.#current = null
    else if (this.#current === null) throw new InvalidInput('the export is incomplete: its "export" line is missing')
    else if (line.kind === 'deniedSchema') this.#current.denied.add(line.deniedSchema)
    else if (line.schema.part === undefined || this.#parts.includes(line.schema.part))
      this.#current.schemas.add(line.schema)
  }

  /** Returns a promise if the call must be repeated after it. */
  #translate(record: RecordLine, part: Part): RecordLine | Promise<unknown> {
    const decodedWith = part === 'key' ? record.keySchemaId : record.valueSchemaId
    const stored = decodedWith === undefined ? record : this.#encode(record, part)
    if (stored instanceof Promise) return stored
    const hasTargetId = decodedWith !== undefined && rawOf(record, part) === undefined
    const name = this.#options.keepsSchemaIds || hasTargetId ? null : apparentSchemaOf(stored, part)
    if (name === null) return stored
    if (this.#current?.header.schemas !== true || this.#current.denied.has(name))
      return this.#checkUnknown(stored, part, name)
    const targetName = this.#current.schemas.targetName(name, part)
    return targetName === name ? stored : withSchemaName(stored, part, targetName)
  }

  /** The input has no schemas. A GUID is a hash of its schema, so only an ID can name another schema in the target. */
  #checkUnknown(record: RecordLine, part: Part, name: SchemaName): RecordLine | Promise<unknown> {
    if (typeof name === 'string' || name > LIKELY_ID_MAX) return record
    if (record[part]!.length === INT64_BYTES && idHeaderOf(record, part) === undefined) {
      const isRegistered = this.#load(`id ${name}`, async () => (await this.#options.registry())?.hasId(name))
      if (isRegistered instanceof Promise) return isRegistered
      if (isRegistered !== true) return record
    }
    const isLocal = this.#load(`local ${record.topic} ${part} ${name}`, () =>
      isStoredIn(this.#options.client, record, part),
    )
    if (isLocal instanceof Promise) return isLocal
    if (isLocal) return record
    throw new InvalidInput(
      `${placeOf(record, part)} seems to have schema ID ${name}, which can name another schema in the target, and its schema is not included. Use \`kavka topic export\` or \`kavka topic copy\` with the --registry of the source. ${KEEP_ADVICE}`,
    )
  }

  #encode(record: RecordLine, part: Part): RecordLine | Promise<unknown> {
    const raw = rawOf(record, part)
    if (raw !== undefined) return this.#restore({ ...record, [part]: raw }, part, record[part]!.toString())
    const subject = `${this.#options.topic}-${part}`
    const latest = this.#load(subject, async () => (await this.#registry()).latest(subject))
    if (latest instanceof Promise) return latest
    if (latest === null)
      throw new InvalidInput(
        `${placeOf(record, part)} is decoded, and its schema is not included. Register the schema under the subject ${subject}, or use \`kavka topic export\``,
      )
    const logicalTypes = this.#options.hasLogicalTypes ? 'readable' : 'underlying'
    const payload = latest.schema.encode(record[part]!.toString(), { logicalTypes })
    if (!payload.ok)
      throw new InvalidInput(
        `${placeOf(record, part)} does not match the latest schema of ${subject}: ${payload.error}`,
      )
    const headers = withoutSchemaHeader(record.headers, part)
    return { ...record, headers, [part]: writeFramed(latest.id, latest.schema.type, payload.value) }
  }

  /** Encoding can lose unknown fields, so the stored bytes are used unless the user has edited the decoded text. */
  #restore(record: RecordLine, part: Part, json: string): RecordLine | Promise<unknown> {
    const [schemas, raw] = [this.#current?.schemas, record[part]!]
    const name = apparentSchemaOf(record, part)
    if (name === null || schemas?.has(name, part) !== true) return record
    const schema = this.#load<Schema>(`${this.#nextExport} ${part} ${name}`, () => schemas.parse(name, part))
    if (schema instanceof Promise) return schema
    const framed = readFramed(raw, part, record.headers)
    const read = framed.ok ? payloadOf(framed.value, schema.type) : framed
    if (!read.ok) return record
    const options = { messageIndexes: read.value.messageIndexes, logicalTypes: 'readable' } as const
    const decoded = schema.decode(read.value.payload, options)
    if (!decoded.ok || decoded.value === json || exactJsonOf(decoded.value) === exactJsonOf(json)) return record
    const payload = schema.encode(json, options)
    if (!payload.ok) throw new InvalidInput(`${placeOf(record, part)} does not match schema ${name}: ${payload.error}`)
    return {
      ...record,
      [part]: Buffer.concat([raw.subarray(0, raw.length - read.value.payload.length), payload.value]),
    }
  }

  #load<Value>(key: string, load: () => Promise<Value>): Value | Promise<unknown> {
    if (this.#loaded.has(key)) return this.#loaded.get(key) as Value
    if (this.#loaded.size >= CACHED_MAX) this.#loaded.clear()
    return load().then((value) => this.#loaded.set(key, value))
  }
}

/** Whether the record was read from this cluster. A cluster ID is no proof, because test clusters often share one. */
async function isStoredIn(client: KafkaClient, record: RecordLine, part: Part): Promise<boolean> {
  const { topic, partition, offset, timestamp = -1 } = record
  if (topic === undefined || partition === undefined || offset === undefined) return false
  try {
    await client.refresh([topic])
    if (client.cluster.topic(topic)?.partitions[partition] === undefined) return false
    const source = leaderSource(client, { topic, partition })
    const [stored] = (await readRecords(source, offset, { isolation: 'read_uncommitted', bytesMax: 1 })).records
    return stored?.offset === offset && stored.timestamp === timestamp && stored[part]?.equals(record[part]!) === true
  } catch (error) {
    if (error instanceof ClientError) return false
    throw error
  }
}

function rawOf(record: RecordLine, part: Part): Buffer | undefined {
  return part === 'key' ? record.rawKey : record.rawValue
}

function placeOf({ partition, offset }: RecordLine, part: Part): string {
  return offset === undefined ? `a ${part}` : `the ${part} at offset ${offset} of partition ${partition}`
}
