/** Prepares the input of `kavka produce --input-format json`: its schema IDs become those of the target. */
import { Readable } from 'node:stream'
import type { KafkaClient } from '@kavka/client'
import { recordTextOf } from '@kavka/kernel'
import { fileSource, InvalidInput, readJsonLine, RecordTranslator, surveyOf } from '@kavka/records'
import type { Line, RecordLine } from '@kavka/records'
import type { EncodeOptions } from '../../registry/record-codecs.ts'
import { spooled } from './input-file.ts'
import { translatorOptions } from './registry-ports.ts'
import type { SchemaOptions } from './registry-ports.ts'

const LF = 0x0a
/** Lines without these texts need no translation. A schema ID starts with the byte 0 or 1. */
const MAY_NEED_SCHEMA = /SchemaId"|"base64"|\\u000[01]|"(?:export|schema|deniedSchema|end)"\s*:/
const EXPORT_START = /^\s*\{\s*"export"\s*:/

/** Yields whole lines. An export is checked completely before its first record. Throws `InvalidInput`. */
export async function* translatedJson(
  client: KafkaClient,
  topic: string,
  options: SchemaOptions & EncodeOptions,
  input: AsyncIterable<Uint8Array>,
): AsyncGenerator<Buffer> {
  const textParts = (['key', 'value'] as const).filter((part) => options[`${part}Schema`] !== undefined)
  const translator = new RecordTranslator({ ...translatorOptions(client, topic, options), textParts })
  const chunks = wholeLines(recordTextOf(input, 'the input'))
  for await (const chunk of chunks) {
    if (!MAY_NEED_SCHEMA.test(chunk.toString('latin1'))) {
      yield chunk
      continue
    }
    for (let start = 0, end = 0; start < chunk.length; start = end) {
      end = chunk.indexOf(LF, start) + 1 || chunk.length
      const bytes = chunk.subarray(start, end)
      if (EXPORT_START.test(bytes.toString('latin1', 0, 32)))
        return yield* exported(translator, followedBy(chunk.subarray(start), chunks))
      const line = readJsonLine(bytes)
      if (line?.kind === 'end') throw new InvalidInput('the export is incomplete: its "export" line is missing')
      const [record] = line === null ? [] : await translator.translate([line])
      if (record !== undefined) yield record === (line as Line) ? bytes : Buffer.from(lineOf(record))
    }
  }
}

/** In JSON, a line break can only be white space. */
export function linesOfArguments(values: readonly string[]): AsyncIterable<Buffer> {
  return Readable.from(values.map((value) => Buffer.from(`${value.replaceAll(/[\r\n]/g, ' ')}\n`)))
}

async function* exported(translator: RecordTranslator, input: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  await using file = await spooled(input)
  const open = () => fileSource(file).open(null, { startsOver: true, needsSchemas: true })
  await surveyOf(open(), translator)
  await translator.registerSchemas()
  translator.rewind()
  for await (const lines of open().chunks) yield Buffer.from((await translator.translate(lines)).map(lineOf).join(''))
}

async function* followedBy(first: Buffer, rest: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  yield first
  yield* rest
}

async function* wholeLines(input: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  let rest: Uint8Array[] = []
  for await (const chunk of input) {
    const end = chunk.lastIndexOf(LF) + 1
    if (end > 0) yield Buffer.concat([...rest, chunk.subarray(0, end)])
    if (end > 0) rest = []
    rest.push(chunk.subarray(end))
  }
  yield Buffer.concat(rest)
}

function lineOf({ partition, timestamp, key, value, headers }: RecordLine): string {
  const bytesOf = (bytes: Uint8Array | null) => bytes && { base64: Buffer.from(bytes).toString('base64') }
  const pairs = headers.map((header) => ({ key: header.key, value: bytesOf(header.value) }))
  return `${JSON.stringify({ partition, timestamp, key: bytesOf(key), value: bytesOf(value), headers: pairs })}\n`
}
