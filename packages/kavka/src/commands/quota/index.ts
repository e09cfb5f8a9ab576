import type { Command } from 'commander'
import { alterQuotas, describeQuotas } from '@kavka/client'
import type { KafkaClient, Quota, QuotaEntity } from '@kavka/client'
import { confirm } from '../../output/confirm.ts'
import type { ConfirmOptions } from '../../output/confirm.ts'
import { table } from '../../output/table.ts'
import { clientCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { outcomeOf, throwIfFailed } from '../../session/failures.ts'
import { runAndPrint } from '../../session/session.ts'
import { UsageError } from '../../usage-error.ts'
import { entityOf, entityText, quotaValues, requiredEntity } from './entity.ts'
import type { EntityOptions } from './entity.ts'

type QuotaOptions = ClientOptions & EntityOptions & ConfirmOptions

export function addQuotaCommands(program: Command): void {
  const quota = program.command('quota').description('list, set and delete client quotas')
  quotaCommand(quota, 'list', 'list all quotas, or those of a user, client ID or IP address').action(
    (options: QuotaOptions) =>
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
    const values = quotaValues(entity, settings)
    return runAndPrint(options, async (client) => {
      await alter(client, entity, Object.entries(values))
      return { json: { entity, values }, text: textOf([{ entity, values }]) }
    })
  })
  quotaCommand(
    quota,
    'delete [keys...]',
    'delete the named quotas of a user, client ID or IP address, or all of its quotas',
  )
    .option('-y, --yes', 'skip the confirmation prompt')
    .action((named: readonly string[], options: QuotaOptions) => {
      const entity = requiredEntity(options)
      return runAndPrint(options, async (client) => {
        const [found] = await findQuotas(client, entity, { strict: true })
        if (found === undefined) throw new UsageError(`kavka: ${entityText(entity)} has no quotas`)
        const existing = Object.keys(found.values)
        const keys = named.length === 0 ? existing : [...new Set(named)]
        const missing = keys.find((key) => !existing.includes(key))
        if (missing !== undefined)
          throw new UsageError(`kavka: ${entityText(entity)} has no quota ${missing}; it has ${existing.join(', ')}`)
        await confirm(`Delete ${keys.join(', ')} of ${entityText(entity)}?`, options)
        await alter(
          client,
          entity,
          keys.map((key) => [key, null]),
        )
        return { json: { entity, deleted: keys }, text: `Deleted ${keys.join(', ')} of ${entityText(entity)}.\n` }
      })
    })
}

function quotaCommand(quota: Command, nameAndArguments: string, description: string): Command {
  return clientCommand(quota, nameAndArguments, description)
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
    .toSorted((a, b) => (entityText(a.entity) < entityText(b.entity) ? -1 : 1))
}

async function alter(
  client: KafkaClient,
  entity: QuotaEntity,
  changes: readonly [string, number | null][],
): Promise<void> {
  const { errorCode, errorMessage } = await outcomeOf(alterQuotas(client, entity, changes))
  throwIfFailed(errorCode, errorMessage, entityText(entity))
}

function textOf(quotas: readonly Quota[]): string {
  return table(
    ['ENTITY', 'QUOTA', 'VALUE'],
    quotas.flatMap(({ entity, values }) => Object.entries(values).map((pair) => [entityText(entity), ...pair])),
  )
}
