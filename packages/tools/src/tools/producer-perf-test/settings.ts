/** Validates the arguments of `kafka-producer-perf-test`. */
import { randomUUID } from 'node:crypto'
import type { ClientProperties } from '@kavka/client'
import { warnOfDeprecatedName } from '../../options/option-checks.ts'
import { propertiesIn } from '../../options/properties.ts'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import { refuseCommand } from '../../subcommands/read-command.ts'
import type { Terminal } from '../../tool.ts'
import { producerPerfTestCommand } from './options.ts'

export function checkArguments(command: ParsedCommand, terminal: Terminal): void {
  const refuse = (message: string): never => refuseCommand(producerPerfTestCommand, message, terminal)
  const records = command.number('num_records')!
  const has = (name: string): boolean => command.texts(name).length > 0
  if (records <= 0) refuse('--num-records should be greater than zero.')
  if (command.number('warmup_records')! >= records) {
    refuse(
      'The value for --warmup-records must be strictly fewer than the number of records in the test, --num-records.',
    )
  }
  if ((command.number('record_size') ?? 1) <= 0) refuse('--record-size should be greater than zero.')
  if (!['bootstrap_server', 'command_property', 'producer_props', 'producer.config', 'command_config'].some(has)) {
    refuse(
      'At least one of --bootstrap-server, --command-property, --producer-props, --producer.config or --command-config must be specified.',
    )
  }
  if (has('command_property') && has('producer_props'))
    refuse('--command-property and --producer-props cannot be specified together.')
  if (has('command_config') && has('producer.config'))
    refuse('--command-config and --producer.config cannot be specified together.')
  if ((command.number('transaction_duration_ms') ?? 1) <= 0)
    refuse('--transaction-duration-ms should be greater than zero.')
  if (command.number('reporting_interval')! <= 0) refuse('--reporting-interval should be greater than zero.')
  const keyRange = command.number('record_key_range')
  const hasKeys = command.text('key_distribution') !== 'none'
  if ((keyRange ?? 1) <= 0) refuse('--record-key-range should be greater than zero.')
  if (hasKeys && keyRange === undefined)
    refuse("--record-key-range is required when --key-distribution is 'range' or 'random'.")
  if (!hasKeys && keyRange !== undefined)
    refuse("--key-distribution must be 'range' or 'random' when --record-key-range is specified.")
}

/** Throws for a property without a value. */
export function producerProperties(command: ParsedCommand, terminal: Terminal): ClientProperties {
  const formerProperties = command.texts('producer_props')
  const [formerFile, server] = [command.text('producer.config'), command.text('bootstrap_server')]
  if (formerProperties.length > 0) warnOfDeprecatedName(terminal, 'producer-props', 'command-property')
  if (formerFile !== undefined) warnOfDeprecatedName(terminal, 'producer.config', 'command-config')
  const file = command.text('command_config') ?? formerFile
  const properties: Record<string, string | number | boolean> = { ...propertiesIn(file) }
  for (const text of [...command.texts('command_property'), ...formerProperties]) {
    const [key, value, ...more] = text.split('=')
    if (value === undefined || value === '' || more.length > 0) throw new Error(`Invalid property: ${text}`)
    properties[key!] = value
  }
  properties['client.id'] ??= 'perf-producer-client'
  if (server !== undefined) properties['bootstrap.servers'] = server
  const transactionalId = command.text('transactional_id')
  if (transactionalId !== undefined) properties['transactional.id'] = transactionalId
  else if (command.number('transaction_duration_ms') !== undefined)
    properties['transactional.id'] ??= `performance-producer-${randomUUID()}`
  return properties
}
