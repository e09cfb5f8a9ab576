import { AcknowledgeType, ShareConsumer } from '@kavka/client'
import { checkedProperties } from '../../connection/checked-properties.ts'
import { CountedRun } from '../../counted-run.ts'
import { exceptionText } from '../../errors/java-exception.ts'
import { log, warningsTo } from '../../log-line.ts'
import { readOptions, requireOptions } from '../../options/option-checks.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import type { Terminal } from '../../tool.ts'
import { givenProperties, logTermination, printAll, printingOf } from '../console-consumer/record-printing.ts'
import type { Printing } from '../console-consumer/record-printing.ts'
import { consoleShareConsumerOptions } from './options.ts'

type Options = ParsedOptions<typeof consoleShareConsumerOptions>

/** Kafka's default client ID and group ID. */
const NAME = 'console-share-consumer'
const PURPOSE = 'This tool helps to read data from Kafka topics using share groups and outputs it to standard output.'

/** `kafka-console-share-consumer`: prints and acknowledges records, and prints their count on exit. */
export async function consoleShareConsumer(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readOptions(consoleShareConsumerOptions, args, PURPOSE)
  if (!options.has('topic')) options.refuse('--topic is a required argument')
  requireOptions(options, 'bootstrap-server')
  if (options.has('reject') && options.has('release'))
    options.refuse('At most one of --reject and --release may be specified.')
  const { given, group } = givenProperties(options, 'consumer-config', terminal)
  const properties = {
    'client.id': NAME,
    ...given,
    'bootstrap.servers': options.value('bootstrap-server')!,
    'group.id': group ?? NAME,
    'share.acknowledgement.mode': 'explicit',
  }
  const [topic, printing] = [options.value('topic')!, printingOf(options, terminal)]
  let consumer: ShareConsumer | undefined
  const run = new CountedRun(terminal, printing.countMax, () => consumer?.wakeup())
  try {
    consumer = new ShareConsumer(checkedProperties(properties, terminal), [topic], warningsTo(terminal))
    try {
      await readAll(consumer, run, { ...printing, options }, terminal)
    } finally {
      await consumer.close().finally(() => terminal.err(`Processed a total of ${run.count} messages\n`))
    }
  } catch (error) {
    log(terminal, 'ERROR', `Unknown error when running consumer: ${exceptionText(error)}`)
    run.exitCode ||= 1
  } finally {
    consumer?.abort()
  }
  if (options.has('enable-systest-events')) terminal.out('shutdown_complete\n')
  return run.exitCode
}

function readAll(
  consumer: ShareConsumer,
  run: CountedRun,
  settings: Printing & { options: Options },
  terminal: Terminal,
) {
  const { options, format } = settings
  const type = AcknowledgeType[options.has('reject') ? 'REJECT' : options.has('release') ? 'RELEASE' : 'ACCEPT']
  const poll = (waitMs: number) =>
    consumer.poll(waitMs).catch((error: unknown) => {
      logTermination(terminal, exceptionText(error))
      return null
    })
  // Records are acknowledged only after they are printed.
  return printAll(run, settings, terminal, poll, async (records) => {
    const printed: Buffer[] = []
    const types: AcknowledgeType[] = []
    let failure: unknown = null
    for (const record of records.slice(0, run.left)) {
      run.count++
      try {
        printed.push(format(record))
        types.push(type)
      } catch (error) {
        if (!options.has('reject-message-on-error')) {
          failure = error
          break
        }
        log(terminal, 'ERROR', `Error processing message, rejecting this message: ${exceptionText(error)}`)
        types.push(AcknowledgeType.REJECT)
      }
    }
    const isRead = await terminal.write(Buffer.concat(printed))
    if (isRead) for (const [index, one] of types.entries()) consumer.acknowledge(records[index]!, one)
    if (failure !== null) throw failure as Error
    return isRead
  })
}
