/** The options and the loop that the console consumer and the console share consumer have in common. */
import type { CountedRun } from '../../counted-run.ts'
import { log } from '../../log-line.ts'
import { refuseBoth, warnOfDeprecatedNames } from '../../options/option-checks.ts'
import type { OptionSpec } from '../../options/option-table.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import { keyValues, propertiesIn } from '../../options/properties.ts'
import type { Terminal } from '../../tool.ts'
import { formatOf } from './formatter.ts'
import type { Format } from './formatter.ts'
import type { printingOptions } from './options.ts'

const POLL_MS_MAX = 2 ** 31 - 1

type Options = ParsedOptions<
  ReturnType<typeof printingOptions> &
    Record<'group' | 'formatter', OptionSpec<string>> & { readonly 'timeout-ms': OptionSpec<number> }
>

export interface Printing {
  readonly countMax: number
  readonly timeoutMs: number
  readonly format: Format
}

/**
 * Returns the properties of the file and the command line, and the group, which may be given in either. `formerName` is
 * the tool's deprecated name of `--command-config`.
 */
export function givenProperties(options: Options, formerName: string, terminal: Terminal) {
  const fileOption = formerName as 'command-config'
  refuseBoth(options, 'consumer-property', 'command-property')
  refuseBoth(options, fileOption, 'command-config')
  warnOfDeprecatedNames(options, terminal, { 'consumer-property': 'command-property', [fileOption]: 'command-config' })
  const fromFile = propertiesIn(options.value('command-config') ?? options.value(fileOption))
  const given = keyValues([...options.values('command-property'), ...options.values('consumer-property')])
  const places = [options.value('group'), fromFile['group.id'], given['group.id']]
  const groups = [...new Set(places.filter((group) => group !== undefined))]
  if (groups.length > 1) {
    options.refuse(
      `The group ids provided in different places (directly using '--group', via '--consumer-property', or via '--${fileOption}') do not match. ` +
        `Detected group ids: ${groups.map((group) => `'${group}'`).join(', ')}`,
    )
  }
  return { given: { ...fromFile, ...given }, group: groups[0] }
}

export function printingOf(options: Options, terminal: Terminal): Printing {
  const [timeoutMs, countMax] = [options.value('timeout-ms') ?? -1, options.value('max-messages') ?? -1]
  refuseBoth(options, 'property', 'formatter-property')
  warnOfDeprecatedNames(options, terminal, { property: 'formatter-property' })
  const [keyDeserializer, valueDeserializer] = [options.value('key-deserializer'), options.value('value-deserializer')]
  const properties = {
    ...propertiesIn(options.value('formatter-config')),
    ...(keyDeserializer === undefined ? {} : { 'key.deserializer': keyDeserializer }),
    ...(valueDeserializer === undefined ? {} : { 'value.deserializer': valueDeserializer }),
    ...keyValues([...options.values('formatter-property'), ...options.values('property')]),
  }
  const formatter = options.value('formatter')!
  return {
    countMax: countMax === -1 ? Infinity : countMax,
    timeoutMs: timeoutMs < 0 ? Infinity : timeoutMs,
    format: formatOf(formatter, properties) ?? options.refuse(formatter),
  }
}

/** `poll` resolves with null to end the loop. `print` resolves with false if the output is closed. */
export async function printAll<Item>(
  run: CountedRun,
  { timeoutMs }: Printing,
  terminal: Terminal,
  poll: (waitMs: number) => Promise<readonly Item[] | null>,
  print: (records: readonly Item[]) => Promise<boolean>,
): Promise<void> {
  while (run.isOn) {
    const records = await poll(Math.min(timeoutMs, POLL_MS_MAX))
    if (records === null) return
    if (records.length > 0) {
      if (!(await print(records))) return terminal.err('Unable to write to standard out, closing consumer.\n')
    } else if (!run.isStopped && timeoutMs <= POLL_MS_MAX)
      return logTermination(terminal, 'org.apache.kafka.common.errors.TimeoutException')
  }
}

export function logTermination(terminal: Terminal, reason: string): void {
  log(terminal, 'ERROR', `Error processing message, terminating consumer process: ${reason}`)
}
