import { createReadStream, fstatSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { buffer } from 'node:stream/consumers'
import { Producer } from '@kavka/client'
import type { ClientProperties, KafkaClient } from '@kavka/client'
import { TombstoneRouter } from '@kavka/records'
import { Option } from 'commander'
import type { Command } from 'commander'
import { jsonText } from '../output/print.ts'
import type { EncodeOptions } from '../registry/record-codecs.ts'
import { appended, clientCommand, wholeNumber } from '../session/client-options.ts'
import { clientPropertiesOf } from '../session/client-properties.ts'
import { asUsageError, orUsageError } from '../session/failures.ts'
import { reach } from '../session/reach.ts'
import { addRegistryOption } from '../session/registry-options.ts'
import { RETRY_NOTICES } from '../session/retry-notices.ts'
import { UsageError } from '../usage-error.ts'
import { checkDestination, createIfMissing } from './produce/destination.ts'
import { lineConverter } from './produce/line-records.ts'
import type { LineConverter, Transform } from './produce/line-records.ts'
import { writeAll } from './produce/line-writer.ts'
import type { Input } from './produce/line-writer.ts'
import { jsonOf, produceError, textOf } from './produce/report.ts'
import { InvalidInput } from './record-input.ts'
import type { InputOptions } from './record-input.ts'

interface ProduceOptions extends EncodeOptions, InputOptions {
  readonly file?: readonly string[]
  readonly compression?: string
  readonly create?: true
  readonly raw?: true
  readonly keepSchemaIds?: true
}

/** The default `batch.size`. Each batch has a fixed cost for the broker, and `linger.ms` still limits the delay. */
const BATCH_BYTES = 1_000_000
/** Records without a key change partitions as often as with the Java producer's default `batch.size`. */
const STICKY_BYTES = 16 * 1024
const FILE_CHUNK_BYTES = 1024 * 1024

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
      const transform = await encoderOf(topic, options)
      const producer = producerOf(properties)
      try {
        await reach(producer.client, properties)
        if (options.create === undefined) await checkDestination(producer.client, topic, options.partition)
        else await createIfMissing(producer.client, topic)
        const partitionCount = (): number | null => producer.client.cluster.topic(topic)?.partitions.length ?? null
        const input = files.length > 0 ? { values: files } : await inputOf(producer.client, topic, values, options)
        const convert = lineConverter(options, { topic, partitionCount, transform })
        const keys = options.tombstone === true && 'values' in input ? keysOf(input.values, convert) : null
        const openRouter = () => TombstoneRouter.open(producer.client, topic, keys)
        const outcome = await writeAll(producer, topic, input, convert, openRouter)
        if (outcome.failure !== null) throw produceError(topic, outcome, outcome.failure)
        const { written } = outcome
        process.stdout.write(options.json === true ? jsonText(jsonOf(topic, written)) : textOf(topic, written))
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

async function encoderOf(topic: string, options: ProduceOptions): Promise<Transform | null> {
  if (options.keySchema === undefined && options.valueSchema === undefined) return null
  return (await import('../registry/record-codecs.ts')).recordEncoder(topic, options)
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

async function inputOf(
  client: KafkaClient,
  topic: string,
  values: readonly string[],
  options: ProduceOptions,
): Promise<Input> {
  if (options.inputFormat === 'json') {
    const { linesOfArguments, translatedJson } = await import('./transfer/json-input.ts')
    const chunks = translatedJson(
      client,
      topic,
      options,
      values.length > 0 ? linesOfArguments(values) : standardInput(),
    )
    return { chunks: () => chunks }
  }
  if (values.length > 0) return { values: values.map((value) => Buffer.from(value)) }
  if (options.tombstone === true && options.key !== undefined) return { values: [Buffer.from(options.key)] }
  return options.raw === true ? { values: [await buffer(process.stdin)] } : { chunks: standardInput }
}

function keysOf(tombstones: readonly Buffer[], convert: LineConverter): Buffer[] {
  return tombstones.flatMap((text) => {
    const record = convert(text, 0, text.length)
    return record instanceof InvalidInput || !record?.key ? [] : record.key.subarray(record.keyStart, record.keyEnd)
  })
}

function standardInput(): AsyncIterable<Buffer> {
  if (fstatSync(0).isFile()) return createReadStream('', { fd: 0, autoClose: false, highWaterMark: FILE_CHUNK_BYTES })
  if (process.stdin.isTTY) process.stderr.write('Enter one record per line. Press Ctrl-D to finish.\n')
  return process.stdin
}

function producerOf(properties: ClientProperties): Producer {
  const stickyBytes = properties['batch.size'] === undefined ? STICKY_BYTES : undefined
  return orUsageError(() => new Producer({ 'batch.size': BATCH_BYTES, ...properties }, RETRY_NOTICES, stickyBytes))
}
