/** Validates the options of `kafka-console-consumer` and converts them to settings. */
import { OffsetTime } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import { systemRandom } from '@kavka/kernel'
import { readOptions, requireOneOf, requireOptions } from '../../options/option-checks.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import { wholeName } from '../../text/include-list.ts'
import { fail } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { consoleConsumerOptions } from './options.ts'
import { givenProperties, printingOf } from './record-printing.ts'
import type { Printing } from './record-printing.ts'

type Options = ParsedOptions<typeof consoleConsumerOptions>

export interface ConsoleConsumerSettings extends Printing {
  readonly properties: ClientProperties
  readonly topics: readonly string[] | RegExp
  /** The manually assigned partition, or null to use group management. */
  readonly partition: number | null
  /** An offset, or one of `OffsetTime`. */
  readonly start: number
  readonly skipsErrors: boolean
  readonly printsEvents: boolean
}

export function readConsoleConsumerOptions(args: readonly string[], terminal: Terminal): ConsoleConsumerSettings {
  const options = readOptions(
    consoleConsumerOptions,
    args,
    'This tool helps to read data from Kafka topics and outputs it to standard output.',
  )
  checkTopicOptions(options)
  requireOptions(options, 'bootstrap-server')
  const properties = consumerProperties(options, terminal)
  const start = startOf(options)
  const [topic, pattern] = [options.value('topic'), options.value('include')]
  return {
    properties,
    start,
    topics: topic === undefined ? wholeName(pattern!) : [topic],
    partition: options.value('partition') ?? null,
    ...printingOf(options, terminal),
    skipsErrors: options.has('skip-message-on-error'),
    printsEvents: options.has('enable-systest-events'),
  }
}

function checkTopicOptions(options: Options): void {
  requireOneOf(options, 'topic', 'include')
  if (!options.has('partition')) {
    if (options.has('offset')) options.refuse('The partition is required when offset is specified.')
    return
  }
  if (!options.has('topic')) options.refuse('The topic is required when partition is specified.')
  if (options.has('from-beginning') && options.has('offset'))
    options.refuse('Options from-beginning and offset cannot be specified together.')
}

function consumerProperties(options: Options, terminal: Terminal): ClientProperties {
  const { given, group } = givenProperties(options, 'consumer.config', terminal)
  if (group !== undefined && options.has('partition'))
    options.refuse('Options group and partition cannot be specified together.')
  const properties: Record<string, string | number | boolean> = { ...given }
  const reset = properties['auto.offset.reset']
  if (options.has('from-beginning') && reset !== undefined && reset !== 'earliest')
    fail(`Can't simultaneously specify --from-beginning and 'auto.offset.reset=${reset}', please remove one option`)
  properties['auto.offset.reset'] ??= options.has('from-beginning') ? 'earliest' : 'latest'
  properties['bootstrap.servers'] = options.value('bootstrap-server')!
  properties['client.id'] ??= 'console-consumer'
  if (options.has('isolation-level') || properties['isolation.level'] === undefined)
    properties['isolation.level'] = options.value('isolation-level')
  // Do not commit offsets for a generated group ID, which is never used again.
  if (group === undefined) properties['enable.auto.commit'] ??= false
  properties['group.id'] = group ?? `console-consumer-${systemRandom.below(100_000)}`
  return properties
}

function startOf(options: Options): number {
  if (!options.has('offset')) return options.has('from-beginning') ? OffsetTime.EARLIEST : OffsetTime.LATEST
  const text = options.value('offset')
  if (text.toLowerCase() === 'earliest') return OffsetTime.EARLIEST
  if (text.toLowerCase() === 'latest') return OffsetTime.LATEST
  const offset = /^\+?\d+$/.test(text) ? Number(text) : -1
  if (!Number.isSafeInteger(offset) || offset < 0) {
    options.refuse(
      `The provided offset value '${text}' is incorrect. Valid values are 'earliest', 'latest', or a non-negative long.`,
    )
  }
  return offset
}
