import { readFile } from 'node:fs/promises'
import { buffer } from 'node:stream/consumers'
import { Option } from 'commander'
import type { Command } from 'commander'
import { ClientError, Producer } from '@kavka/client'
import type { KafkaClient, ProducerRecord, RecordMetadata } from '@kavka/client'
import { linesOf, recordTextOf, TextEncodingError } from '@kavka/kernel'
import { existingTopics, throwIfRestoreRequired } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import type { EncodeOptions } from '../registry/record-codecs.ts'
import { appended, clientCommand, wholeNumber } from '../session/client-options.ts'
import { clientPropertiesOf } from '../session/client-properties.ts'
import { asUsageError, errorMessageOf } from '../session/failures.ts'
import { reach } from '../session/reach.ts'
import { addRegistryOption } from '../session/registry-options.ts'
import { RETRY_NOTICES } from '../session/retry-notices.ts'
import { UsageError } from '../usage-error.ts'
import { InvalidInput, recordParser } from './record-input.ts'
import type { InputOptions } from './record-input.ts'
import { waitForLeaders } from './wait-for-leaders.ts'

interface ProduceOptions extends EncodeOptions, InputOptions {
  readonly file?: readonly string[]
  readonly compression?: string
  readonly create?: true
  readonly raw?: true
  readonly keepSchemaIds?: true
}

/** The offsets written, by partition. */
type Written = Map<number, { first: number; last: number; records: number }>

/** `kavka produce TOPIC VALUE…`. Without values, each line of standard input is a record. */
export function addProduceCommand(program: Command): void {
  const description = 'produce one record per value, or per line of standard input'
  addSchemaOptions(clientCommand(program, 'produce <topic> [values...]', description))
    .option('-k, --key <text>', 'record key')
    .option('-K, --key-separator <text>', 'separator between key and value, such as the colon in `alice:3 pears`')
    .option('-p, --partition <number>', 'write to this partition regardless of the key', wholeNumber('--partition'))
    .option('-H, --header <key=value>', 'record header; may be repeated', appended)
    .option('-z, --compression <type>', 'gzip, snappy, lz4 or zstd')
    .option('--raw', 'write all of standard input as one record, byte for byte')
    .addOption(
      new Option('--file <path>', 'write this file as one record, byte for byte; may be repeated')
        .argParser(appended)
        .conflicts('raw'),
    )
    .addOption(
      new Option('--tombstone', 'write a null value for --key, or for each key given as an argument or line').conflicts(
        ['raw', 'file', 'keySeparator'],
      ),
    )
    .option('-Z, --empty-as-null', 'write empty values as null (tombstones)')
    .addOption(
      new Option(
        '--input-format <format>',
        'read records as `consume --json` prints them, with partition, timestamp and headers',
      )
        .choices(['json'])
        .conflicts(['raw', 'file', 'tombstone', 'key', 'keySeparator']),
    )
    .option('--repartition', 'with --input-format, choose partitions by key instead of keeping them')
    .option('--keep-schema-ids', 'with --input-format, register no schemas and change no bytes')
    .option('--create', 'create the topic with the broker defaults if it does not exist')
    .action(async (topic: string, values: readonly string[], options: ProduceOptions) => {
      checkOptions(values, options)
      const files = await Promise.all((options.file ?? []).map(contentOf))
      const properties = {
        ...clientPropertiesOf(options),
        ...(options.compression === undefined ? {} : { 'compression.type': options.compression }),
      }
      const encode = await encoderOf(topic, options)
      const producer = producerOf(properties)
      try {
        await reach(producer.client, properties)
        if (options.create === undefined) await checkDestination(producer.client, topic, options.partition)
        else if ((await producer.client.refresh([topic])).topics[0]?.errorCode === ErrorCode.LEADER_NOT_AVAILABLE)
          await throwIfRestoreRequired(producer.client, topic)
        const partitionCount = (): number | null => producer.client.cluster.topic(topic)?.partitions.length ?? null
        const inputs =
          options.inputFormat === 'json'
            ? linesOfInput(await jsonInput(producer.client, topic, values, options))
            : files.length > 0
              ? files
              : await inputsOf(values, options)
        const parse = recordParser(topic, options, partitionCount)
        const outcome = await writeAll(producer, (line) => encode(parse(line)), inputs)
        if (outcome.failure !== null) throw produceError(topic, outcome, outcome.failure)
        const { written } = outcome
        process.stdout.write(
          options.json === true ? `${JSON.stringify(jsonOf(topic, written), null, 2)}\n` : textOf(topic, written),
        )
      } catch (error) {
        throw asUsageError(error, topic)
      } finally {
        producer.abort()
      }
    })
}

function addSchemaOptions(command: Command): Command {
  return addRegistryOption(command)
    .option(
      '--value-schema <schema>',
      'encode JSON values with a registered schema: latest (of the subject TOPIC-value), an ID, or SUBJECT[@VERSION]',
    )
    .option('--key-schema <schema>', 'encode JSON keys in the same way; latest refers to the subject TOPIC-key')
    .option('--value-message <name>', 'Protobuf message of the values (default: the first in the schema)')
    .option('--key-message <name>', 'Protobuf message of the keys')
    .option('--logical-types', 'read Avro decimals as numbers, and dates and times in ISO 8601')
}

type Parsed = ProducerRecord | InvalidInput | null

async function encoderOf(topic: string, options: ProduceOptions): Promise<(parsed: Parsed) => Parsed> {
  if (options.keySchema === undefined && options.valueSchema === undefined) return (parsed) => parsed
  const encode = await (await import('../registry/record-codecs.ts')).recordEncoder(topic, options)
  return (parsed) => {
    if (parsed === null || parsed instanceof InvalidInput) return parsed
    const encoded = encode(parsed)
    return encoded.ok ? encoded.value : new InvalidInput(encoded.error)
  }
}

function checkOptions(values: readonly string[], options: ProduceOptions): void {
  for (const part of ['key', 'value'] as const)
    if (options[`${part}Message`] !== undefined && options[`${part}Schema`] === undefined)
      throw new UsageError(`kavka: --${part}-message requires --${part}-schema`)
  if (options.repartition === true && options.inputFormat === undefined)
    throw new UsageError('kavka: --repartition requires --input-format json')
  if (values.length === 0) return
  if (options.raw === true) throw new UsageError('kavka: --raw reads standard input and takes no values')
  if (options.file !== undefined) throw new UsageError('kavka: --file cannot be combined with values')
  if (options.tombstone === true && options.key !== undefined)
    throw new UsageError('kavka: --tombstone takes either --key or keys as arguments, not both')
}

function contentOf(path: string): Promise<Buffer> {
  return readFile(path).catch((error: Error) => {
    throw new UsageError(`kavka: cannot read --file ${path}: ${error.message}`)
  })
}

async function jsonInput(
  client: KafkaClient,
  topic: string,
  values: readonly string[],
  options: ProduceOptions,
): Promise<AsyncIterable<Buffer>> {
  const { linesOfArguments, translatedJson } = await import('./transfer/json-input.ts')
  return translatedJson(client, topic, options, values.length > 0 ? linesOfArguments(values) : process.stdin)
}

async function inputsOf(
  values: readonly string[],
  options: ProduceOptions,
): Promise<Iterable<Buffer> | AsyncIterable<Buffer | InvalidInput>> {
  if (values.length > 0) return values.map((value) => Buffer.from(value))
  if (options.tombstone === true && options.key !== undefined) return [Buffer.from(options.key)]
  return options.raw === true ? [await buffer(process.stdin)] : linesOfInput()
}

/**
 * Fails if the topic does not exist, or if the only possible partition is offline. The records would otherwise wait for
 * minutes.
 */
async function checkDestination(client: KafkaClient, topic: string, wanted: number | undefined): Promise<void> {
  const [view] = await existingTopics(client, [topic])
  const partition = wanted ?? (view!.partitions.length === 1 ? 0 : undefined)
  if (partition !== undefined) await waitForLeaders(client, [{ topic, partition }])
}

function producerOf(properties: ConstructorParameters<typeof Producer>[0]): Producer {
  try {
    return new Producer(properties, RETRY_NOTICES)
  } catch (error) {
    throw asUsageError(error)
  }
}

/** Yields raw bytes, because lines need not be text. */
async function* linesOfInput(input: AsyncIterable<Uint8Array> = process.stdin): AsyncIterable<Buffer | InvalidInput> {
  if (process.stdin.isTTY) process.stderr.write('Enter one record per line. Press Ctrl-D to finish.\n')
  try {
    yield* linesOf(recordTextOf(input, 'the input'))
  } catch (error) {
    if (!(error instanceof TextEncodingError || error instanceof InvalidInput)) throw error
    yield new InvalidInput(error.message)
  }
}

interface Outcome {
  readonly written: Written
  /** The number of records sent before stopping. */
  readonly records: number
  /** The first record that failed. */
  readonly failure: { readonly record: number; readonly error: Error } | null
}

/** Sends records concurrently and stops at the first failure. */
async function writeAll(
  producer: Producer,
  recordOf: (line: Buffer) => Parsed,
  lines: Iterable<Buffer> | AsyncIterable<Buffer | InvalidInput>,
): Promise<Outcome> {
  const written: Written = new Map()
  const failures: { readonly record: number; readonly error: Error }[] = []
  let records = 0
  for await (const line of lines) {
    if (failures.length > 0) break
    const parsed = line instanceof InvalidInput ? line : recordOf(line)
    if (parsed === null) continue
    if (!(parsed instanceof InvalidInput) && !producer.hasRoomFor(parsed)) {
      await producer.roomFor(parsed)
      if (failures.length > 0) break
    }
    const record = ++records
    if (parsed instanceof InvalidInput) {
      failures.push({ record, error: parsed })
      break
    }
    producer.deliver(parsed, (error, metadata) =>
      error === null ? note(written, metadata!) : void failures.push({ record, error }),
    )
  }
  await producer.flush()
  return { written, records, failure: failures[0] ?? null }
}

/** With several records, reports which one failed and how many were written, so that the user can avoid duplicates. */
function produceError(
  topic: string,
  { written, records }: Outcome,
  { record, error }: NonNullable<Outcome['failure']>,
): Error {
  if (!(error instanceof InvalidInput) && (records === 1 || !(error instanceof ClientError))) return error
  const reason = errorMessageOf(error).replace(/\.$/, '')
  return new UsageError(
    `kavka: ${topic}: record ${record}: ${reason}; ${countOf(written)} of the first ${records} records were written`,
  )
}

function note(written: Written, { partition, offset }: RecordMetadata): void {
  const before = written.get(partition) ?? { first: offset, last: offset, records: 0 }
  written.set(partition, {
    first: Math.min(before.first, offset),
    last: Math.max(before.last, offset),
    records: before.records + 1,
  })
}

function countOf(written: Written): number {
  return [...written.values()].reduce((sum, { records }) => sum + records, 0)
}

function jsonOf(topic: string, written: Written): unknown {
  return {
    topic,
    partitions: Array.from(written, ([partition, offsets]) => ({ partition, ...offsets })).toSorted(
      (a, b) => a.partition - b.partition,
    ),
  }
}

function textOf(topic: string, written: Written): string {
  const partitions = [...written].toSorted(([a], [b]) => a - b)
  const records = countOf(written)
  const places = partitions.map(
    ([partition, { first, last }]) =>
      `partition ${partition}, offset ${first === last ? first : `${first} to ${last}`}`,
  )
  return records === 0
    ? 'No records to write.\n'
    : `Wrote ${records} ${records === 1 ? 'record' : 'records'} to ${topic}: ${places.join('; ')}.\n`
}
