import { describeQuotas } from '@kavka/client'
import type { KafkaClient, Quota, QuotaEntity } from '@kavka/client'
import { alterQuotasChange, quotaEntityText } from '@kavka/operations'
import type { Command } from 'commander'
import { table } from '../../output/table.ts'
import { clientCommand } from '../../session/client-options.ts'
import { changeAndPrint, changeCommand, runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'
import { UsageError } from '../../usage-error.ts'
import { entityOf, quotaValues, requiredEntity } from './entity.ts'
import type { EntityOptions } from './entity.ts'

type QuotaOptions = ChangeOptions & EntityOptions

export function addQuotaCommands(program: Command): void {
  const quota = program.command('quota').description('list, set and delete client quotas')
  withEntityOptions(
    clientCommand(quota, 'list', 'list all quotas, or those of a user, client ID or IP address'),
  ).action((options: QuotaOptions) =>
    runAndPrint(options, async (client) => {
      const quotas = await findQuotas(client, entityOf(options), { strict: false })
      return {
        json: quotas,
        text: quotas.length === 0 ? 'No quotas found: kavka quota set adds one.\n' : textOf(quotas),
      }
    }),
  )
  quotaCommand(
    quota,
    'set <key=value...>',
    'set quotas, for example: kavka quota set --user alice producer_byte_rate=1MiB',
  ).action((settings: readonly string[], options: QuotaOptions) => {
    const entity = requiredEntity(options)
    const quotas = [{ entity, values: quotaValues(settings) }]
    return changeAndPrint(options, alterQuotasChange, { quotas }, () => ({ json: quotas[0], text: textOf(quotas) }))
  })
  quotaCommand(
    quota,
    'delete [keys...]',
    'delete the named quotas of a user, client ID or IP address, or all of its quotas',
  ).action((named: readonly string[], options: QuotaOptions) => {
    const entity = requiredEntity(options)
    return runAndPrint(options, async (client) => {
      const [found] = await findQuotas(client, entity, { strict: true })
      if (found === undefined) throw new UsageError(`kavka: ${quotaEntityText(entity)} has no quotas`)
      const existing = Object.keys(found.values)
      const keys = named.length === 0 ? existing : [...new Set(named)]
      const missing = keys.find((key) => !existing.includes(key))
      if (missing !== undefined)
        throw new UsageError(`kavka: ${quotaEntityText(entity)} has no quota ${missing}; it has ${existing.join(', ')}`)
      const quotas = [{ entity, values: Object.fromEntries(keys.map((key) => [key, null])) }]
      return runChange(client, options, alterQuotasChange, { quotas }, () => ({
        json: { entity, deleted: keys },
        text: `Deleted ${keys.join(', ')} of ${quotaEntityText(entity)}.\n`,
      }))
    })
  })
}

function quotaCommand(quota: Command, nameAndArguments: string, description: string): Command {
  return withEntityOptions(changeCommand(quota, nameAndArguments, description))
}

function withEntityOptions(command: Command): Command {
  return command
    .option('--user <name>', 'a user; may be combined with a client ID')
    .option('--client-id <id>', 'a client ID')
    .option('--ip <address>', 'a client IP address')
    .option('--default-user', 'the default for all users')
    .option('--default-client-id', 'the default for all client IDs')
    .option('--default-ip', 'the default for all IP addresses')
}

/** Unless `strict`, the result includes entities that have further parts. */
async function findQuotas(
  client: KafkaClient,
  wanted: QuotaEntity,
  { strict }: { readonly strict: boolean },
): Promise<readonly Quota[]> {
  return (await describeQuotas(client, wanted, { strict }))
    .map(({ entity, values }) => ({ entity: entity.toSorted((a, b) => (a.type > b.type ? -1 : 1)), values }))
    .toSorted((a, b) => (quotaEntityText(a.entity) < quotaEntityText(b.entity) ? -1 : 1))
}

function textOf(quotas: readonly Quota[]): string {
  return table(
    ['ENTITY', 'QUOTA', 'VALUE'],
    quotas.flatMap(({ entity, values }) => Object.entries(values).map((pair) => [quotaEntityText(entity), ...pair])),
  )
}
