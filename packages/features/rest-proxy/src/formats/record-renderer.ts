/** Turns consumed records into JSON text. */
import { isUtf8 } from 'node:buffer'
import type { ConsumerRecord } from '@kavka/client'
import type { HttpClient } from '@kavka/http'
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { compact, jsonLayoutOf, PrintBuffer } from '@kavka/records'
import type { RecordDecoder } from '@kavka/records'
import type { RecordPart } from '@kavka/schemas'
import type { ProxyDeps } from '../requests/proxy-node.ts'
import { utf8Of } from '../requests/request-fields.ts'
import { RestCode, RestError } from '../requests/rest-error.ts'
import { schemaTypeOf } from './format.ts'
import type { Format } from './format.ts'
import { decoderFor, registryFor } from './schema-access.ts'

/** A response stops growing at this size, even if `max_bytes` is larger. */
export const RESPONSE_BYTES_MAX = 4 * 1024 * 1024
/** The usual size of a record's JSON without its value. */
const FIELDS_BYTES = 128

/** A value that already is compact JSON stays bytes. */
type Json = string | Buffer
type Rendered = Result<Json, string>

/** The JSON object of a record: its value and the text around it. */
interface RecordJson {
  readonly before: string
  readonly value: Json
  readonly after: string
}

export interface RenderedPage {
  /** A JSON array. */
  readonly body: Buffer
  readonly count: number
}

/** Use a renderer for one response or batch only: it caches schemas, and with them the permission to read them. */
export class RecordRenderer {
  readonly #format: Format
  readonly #decoder: RecordDecoder | null

  constructor(format: Format, client: HttpClient, deps: Pick<ProxyDeps, 'registry'>) {
    this.#format = format
    this.#decoder = schemaTypeOf(format) === null ? null : decoderFor(registryFor(deps, client))
  }

  /**
   * `fields` are added to the JSON object. The error says why the record is not in the format. Throws if a schema is
   * denied or the registry is unavailable.
   */
  async render(record: ConsumerRecord, fields?: object): Promise<Result<string, string>> {
    const json = await this.#record(record, fields)
    return json.ok ? success(json.value.before + json.value.value.toString() + json.value.after) : json
  }

  #record(record: ConsumerRecord, fields?: object): Result<RecordJson, string> | Promise<Result<RecordJson, string>> {
    const key = this.#part(record, 'key')
    const value = this.#part(record, 'value')
    if (!(key instanceof Promise || value instanceof Promise)) return this.#joined(record, key, value, fields)
    return Promise.all([key, value]).then((parts) => this.#joined(record, parts[0], parts[1], fields))
  }

  #joined(record: ConsumerRecord, key: Rendered, value: Rendered, fields?: object): Result<RecordJson, string> {
    // Native producers usually write plain strings as keys, whatever the format of the values.
    if (!key.ok && record.key![0] !== 0) key = textOf(record.key!)
    if (!key.ok) return failure(`the key ${key.error}`)
    if (!value.ok) return failure(`the value ${value.error}`)
    return success(objectOf(record, key.value.toString(), value.value, fields))
  }

  /**
   * Renders the first records, up to `bytesMax` of keys and values but at least one. The list ends before a record that
   * is not in the format. If that is the first record, a 422 error is thrown, so that no record is skipped silently.
   */
  async renderFirst(records: readonly ConsumerRecord[], bytesMax: number): Promise<RenderedPage> {
    const expectedBytes = records.reduce((sum, { value }) => sum + FIELDS_BYTES + (value?.length ?? 0), FIELDS_BYTES)
    const output = new PrintBuffer(Math.min(expectedBytes, RESPONSE_BYTES_MAX))
    let [bytes, count] = [0, 0]
    // The text between two values is encoded in one call.
    let pending = '['
    for (const record of records) {
      bytes += (record.key?.length ?? 0) + (record.value?.length ?? 0)
      if (count > 0 && (bytes > bytesMax || output.length + pending.length > RESPONSE_BYTES_MAX)) break
      const rendered = this.#record(record)
      const json = rendered instanceof Promise ? await rendered : rendered
      if (!json.ok && count > 0) break
      if (!json.ok) throw this.#undecodable(record, json.error)
      output.add(pending + (count++ === 0 ? '' : ',') + json.value.before)
      output.add(json.value.value)
      pending = json.value.after
    }
    output.add(`${pending}]`)
    // The copy frees the spare capacity, which the read budget does not count.
    return { body: Buffer.from(output.take()), count }
  }

  #undecodable({ topic, partition, offset }: ConsumerRecord, reason: string): RestError {
    return new RestError(
      RestCode.CONVERSION_FAILED,
      `Failed to read offset ${offset} of ${topic}-${partition} as ${this.#format}: ${reason}. Use the binary format, or seek to offset ${offset + 1} to skip the record`,
    )
  }

  #part(record: ConsumerRecord, part: RecordPart): Rendered | Promise<Rendered> {
    const bytes = record[part]
    if (bytes === null || this.#format === 'binary') return success(base64Of(bytes))
    if (this.#format === 'text') return textOf(bytes)
    if (this.#format === 'json') return jsonOf(bytes)
    const decoding = this.#decoder!.decodePart(record, part)!
    return decoding instanceof Promise ? decoding.then((one) => this.#decoded(one!)) : this.#decoded(decoding)
  }

  #decoded(decoding: NonNullable<Awaited<ReturnType<RecordDecoder['decodePart']>>>): Rendered {
    if (decoding.json !== null) return success(decoding.json)
    const { cause, schemaId, reason } = decoding
    if (cause === 'mismatch') return failure(`does not match schema ${schemaId} (${reason})`)
    return failure(`has ${cause === 'unframed' ? 'no schema ID' : 'an unusable schema'} (${reason})`)
  }
}

/** For a record that is not in the format. Its bytes have other field names, so they are not mistaken for data. */
export function renderUndecodable(record: ConsumerRecord, error: string, fields: object = {}): string {
  const { topic, key, value } = record
  const raw = { key_base64: key?.toString('base64') ?? null, value_base64: value?.toString('base64') ?? null }
  return JSON.stringify({ topic, ...detailsOf(record), ...fields, error, ...raw })
}

/** A topic name has no characters that JSON escapes. */
function objectOf(record: ConsumerRecord, key: string, value: Json, fields?: object): RecordJson {
  const { topic, partition, offset, timestamp, headers } = record
  const rest =
    fields === undefined && headers.length === 0
      ? `"partition":${partition},"offset":${offset},"timestamp":${timestamp}}`
      : JSON.stringify({ ...detailsOf(record), ...fields }).slice(1)
  return { before: `{"topic":"${topic}","key":${key},"value":`, value, after: `,${rest}` }
}

function detailsOf({ partition, offset, timestamp, headers }: ConsumerRecord): object {
  const listed = headers.map(({ key, value }) => ({ key, value: value?.toString('base64') ?? null }))
  return { partition, offset, timestamp, ...(listed.length === 0 ? {} : { headers: listed }) }
}

function base64Of(bytes: Buffer | null): string {
  return bytes === null ? 'null' : `"${bytes.toString('base64')}"`
}

function jsonOf(bytes: Buffer): Rendered {
  const layout = jsonLayoutOf(bytes)
  if (layout === 'invalid' || !isUtf8(bytes)) return failure('is not JSON')
  return success(layout === 'compact' ? bytes : compact(bytes.toString()))
}

function textOf(bytes: Buffer): Result<string, string> {
  const text = utf8Of(bytes)
  return text === null ? failure('is not UTF-8') : success(JSON.stringify(text))
}
