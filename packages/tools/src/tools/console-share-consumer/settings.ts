/** Validates the options of `kafka-console-share-consumer` and converts them to settings. */
import { AcknowledgeType } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import { readOptions, refuseBoth, requireOptions, warnOfDeprecatedNames } from '../../options/option-checks.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import type { Terminal } from '../../tool.ts'
import type { Format } from '../console-consumer/format.ts'
import { givenProperties } from '../console-consumer/given-properties.ts'
import { readFormat } from '../console-consumer/read-format.ts'
import { consoleShareConsumerOptions } from './options.ts'

type Options = ParsedOptions<typeof consoleShareConsumerOptions>

export interface ConsoleShareConsumerSettings {
  readonly properties: ClientProperties
  readonly topic: string
  readonly countMax: number
  readonly timeoutMs: number
  readonly format: Format
  /** The acknowledgment for printed records. */
  readonly acknowledgeType: AcknowledgeType
  readonly rejectsErrors: boolean
  readonly printsEvents: boolean
}

/** Kafka's default client ID and group ID. */
const NAME = 'console-share-consumer'

export function readConsoleShareConsumerOptions(
  args: readonly string[],
  terminal: Terminal,
): ConsoleShareConsumerSettings {
  const options = readOptions(
    consoleShareConsumerOptions,
    args,
    'This tool helps to read data from Kafka topics using share groups and outputs it to standard output.',
  )
  if (!options.has('topic')) options.refuse('--topic is a required argument')
  requireOptions(options, 'bootstrap-server')
  if (options.has('reject') && options.has('release'))
    options.refuse('At most one of --reject and --release may be specified.')
  refuseBoth(options, 'consumer-property', 'command-property')
  refuseBoth(options, 'consumer-config', 'command-config')
  warnOfDeprecatedNames(options, terminal, {
    'consumer-property': 'command-property',
    'consumer-config': 'command-config',
  })
  const properties = consumerProperties(options)
  const [countMax, timeoutMs] = [options.value('max-messages') ?? -1, options.value('timeout-ms') ?? -1]
  return {
    properties,
    topic: options.value('topic')!,
    countMax: countMax === -1 ? Infinity : countMax,
    timeoutMs: timeoutMs < 0 ? Infinity : timeoutMs,
    format: readFormat(options, terminal),
    acknowledgeType: acknowledgeTypeOf(options),
    rejectsErrors: options.has('reject-message-on-error'),
    printsEvents: options.has('enable-systest-events'),
  }
}

function acknowledgeTypeOf(options: Options): AcknowledgeType {
  if (options.has('reject')) return AcknowledgeType.REJECT
  return options.has('release') ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT
}

function consumerProperties(options: Options): ClientProperties {
  const file = options.value('command-config') ?? options.value('consumer-config')
  const { given, group } = givenProperties(options, file, 'consumer-config')
  return {
    'client.id': NAME,
    ...given,
    'bootstrap.servers': options.value('bootstrap-server')!,
    'group.id': group ?? NAME,
    'share.acknowledgement.mode': 'explicit',
  }
}
