/** Validates the arguments of `kafka-producer-perf-test`. */
import { randomUUID } from 'node:crypto'
import { readPropertiesFile } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import { refuseCommand } from '../../subcommands/read-command.ts'
import type { Terminal } from '../../tool.ts'
import { producerPerfTestCommand } from './options.ts'

export function checkArguments(command: ParsedCommand, terminal: Terminal): void {
  const refuse = (message: string): never => refuseCommand(producerPerfTestCommand, message, terminal)
  const records = command.number('numRecords')!
  const has = (name: string): boolean => command.texts(name).length > 0
  if (records <= 0) refuse('--num-records should be greater than zero.')
  if (command.number('warmupRecords')! >= records) {
    refuse(
      'The value for --warmup-records must be strictly fewer than the number of records in the test, --num-records.',
    )
  }
  if ((command.number('recordSize') ?? 1) <= 0) refuse('--record-size should be greater than zero.')
  if (
    !['bootstrapServer', 'commandProperties', 'producerConfig', 'producerConfigFile', 'commandConfigFile'].some(has)
  ) {
    refuse(
      'At least one of --bootstrap-server, --command-property, --producer-props, --producer.config or --command-config must be specified.',
    )
  }
  if (has('commandProperties') && has('producerConfig'))
    refuse('--command-property and --producer-props cannot be specified together.')
  if (has('commandConfigFile') && has('producerConfigFile'))
    refuse('--command-config and --producer.config cannot be specified together.')
  if ((command.number('transactionDurationMs') ?? 1) <= 0)
    refuse('--transaction-duration-ms should be greater than zero.')
  if (command.number('reportingInterval')! <= 0) refuse('--reporting-interval should be greater than zero.')
  const keyRange = command.number('recordKeyRange')
  const hasKeys = command.text('keyDistribution') !== 'none'
  if ((keyRange ?? 1) <= 0) refuse('--record-key-range should be greater than zero.')
  if (hasKeys && keyRange === undefined)
    refuse("--record-key-range is required when --key-distribution is 'range' or 'random'.")
  if (!hasKeys && keyRange !== undefined)
    refuse("--key-distribution must be 'range' or 'random' when --record-key-range is specified.")
}

/** Throws for a property without a value. */
export function producerProperties(command: ParsedCommand, terminal: Terminal): ClientProperties {
  const formerProperties = command.texts('producerConfig')
  const [formerFile, server] = [command.text('producerConfigFile'), command.text('bootstrapServer')]
  if (formerProperties.length > 0) {
    terminal.out(
      'Option --producer-props has been deprecated and will be removed in a future version. Use --command-property instead.\n',
    )
  }
  if (formerFile !== undefined) {
    terminal.out(
      'Option --producer.config has been deprecated and will be removed in a future version. Use --command-config instead.\n',
    )
  }
  const file = command.text('commandConfigFile') ?? formerFile
  const properties: Record<string, string | number | boolean> =
    file === undefined ? {} : { ...readPropertiesFile(file) }
  for (const text of [...command.texts('commandProperties'), ...formerProperties]) {
    const [key, value, ...more] = text.split('=')
    if (value === undefined || value === '' || more.length > 0) throw new Error(`Invalid property: ${text}`)
    properties[key!] = value
  }
  properties['client.id'] ??= 'perf-producer-client'
  if (server !== undefined) properties['bootstrap.servers'] = server
  const transactionalId = command.text('transactionalId')
  if (transactionalId !== undefined) properties['transactional.id'] = transactionalId
  else if (command.number('transactionDurationMs') !== undefined)
    properties['transactional.id'] ??= `performance-producer-${randomUUID()}`
  return properties
}
