import { Producer } from '@kavka/client'
import type { ProducerRecord } from '@kavka/client'
import { linesOf, recordTextOf } from '@kavka/kernel'
import { checkedProperties } from '../../connection/checked-properties.ts'
import { exceptionText } from '../../errors/java-exception.ts'
import { log, warningsTo } from '../../log-line.ts'
import { bootstrapProblem } from '../../options/bootstrap-server.ts'
import { readOptions, refuseBoth, requireOptions } from '../../options/option-checks.ts'
import { keyValues, propertiesIn } from '../../options/properties.ts'
import { Exit } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { LineReader } from './line-reader.ts'
import { consoleProducerOptions } from './options.ts'
import { producerProperties } from './producer-properties.ts'
import type { ConsoleProducerOptions } from './producer-properties.ts'

const LINE_READERS = ['org.apache.kafka.tools.LineMessageReader', 'LineMessageReader']

/** `kafka-console-producer`: writes each line of standard input as a record. */
export async function consoleProducer(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readOptions(
    consoleProducerOptions,
    args,
    'This tool helps to read data from standard input and publish it to Kafka.',
  )
  checkOptions(options, terminal)
  const readerClass = options.value('line-reader')
  try {
    if (!LINE_READERS.includes(readerClass))
      throw new Error(`${readerClass} is a Java class: only LineMessageReader can be used here`)
    const reader = new LineReader(options.value('topic')!, readerProperties(options))
    const producer = new Producer(checkedProperties(producerProperties(options), terminal), warningsTo(terminal))
    return await writeLines(producer, reader, { terminal, isSync: options.has('sync') })
  } catch (error) {
    if (error instanceof Exit) throw error
    terminal.err(`${error instanceof Error ? error.message : String(error)}\n`)
    return 1
  }
}

function checkOptions(options: ConsoleProducerOptions, terminal: Terminal): void {
  requireOptions(options, 'topic')
  const renamed = [
    ['command-config', 'producer.config'],
    ['command-property', 'producer-property'],
    ['reader-property', 'property'],
  ] as const
  for (const [name, formerName] of renamed) refuseBoth(options, name, formerName)
  for (const [name, formerName] of [renamed[1], renamed[0], renamed[2]]) {
    if (options.has(formerName))
      terminal.out(
        `Warning: --${formerName} is deprecated and will be removed in a future version. Use --${name} instead.\n`,
      )
  }
  if (options.has('max-partition-memory-bytes')) {
    terminal.out(
      'Warning: --max-partition-memory-bytes is deprecated and will be removed in Apache Kafka 5.0. Use --batch-size instead.\n',
    )
  }
  const problem = bootstrapProblem(options.value('bootstrap-server'))
  if (problem !== null) options.refuse(problem)
}

function readerProperties(options: ConsoleProducerOptions): Readonly<Record<string, string>> {
  return {
    ...propertiesIn(options.value('reader-config')),
    ...keyValues([...options.values('reader-property'), ...options.values('property')]),
  }
}

async function writeLines(
  producer: Producer,
  reader: LineReader,
  { terminal, isSync }: { readonly terminal: Terminal; readonly isSync: boolean },
): Promise<number> {
  const interruption = Promise.withResolvers<number>()
  terminal.onInterrupt(interruption.resolve)
  const writing = (async () => {
    prompt(terminal)
    for await (const line of linesOf(recordTextOf(terminal.input, 'The input'))) {
      const record = reader.read(line)
      if (!producer.hasRoomFor(record)) await producer.roomFor(record)
      if (isSync) await producer.send(record)
      else producer.deliver(record, (error) => error !== null && log(terminal, 'ERROR', failureText(record, error)))
      prompt(terminal)
    }
    return 0
  })()
  try {
    // Lines entered before Ctrl-C are still produced.
    return await Promise.race([writing, interruption.promise])
  } finally {
    await producer.close()
  }
}

function prompt(terminal: Terminal): void {
  if (terminal.isInteractive) terminal.out('>')
}

function failureText({ topic, key = null, value }: ProducerRecord, error: Error): string {
  const size = (bytes: Buffer | null): string => (bytes === null ? 'null' : `${bytes.length} bytes`)
  return `Error when sending message to topic ${topic} with key: ${size(key)}, value: ${size(value)} with error: ${exceptionText(error)}`
}
