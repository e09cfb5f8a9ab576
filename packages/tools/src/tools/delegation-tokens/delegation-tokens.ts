import type { KafkaClient } from '@kavka/client'
import { connectionOf, withClient } from '../../connection/with-client.ts'
import { forbidWith, readOptions, requireOptions } from '../../options/option-checks.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import type { Terminal } from '../../tool.ts'
import { delegationTokensOptions } from './options.ts'
import { createToken, describeTokens, expireToken, renewToken } from './token-actions.ts'

type Options = ParsedOptions<typeof delegationTokensOptions>

/** `kafka-delegation-tokens`: creates, renews, expires and describes delegation tokens. */
export async function delegationTokens(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readOptions(
    delegationTokensOptions,
    args,
    'This tool helps to create, renew, expire, or describe delegation tokens.',
    'alone',
  )
  checkOptions(options)
  return withClient(connectionOf(options), terminal, async (client) => {
    terminal.out(`${announce(options)}\n`)
    terminal.out(await act(client, options))
    return 0
  })
}

function checkOptions(options: Options): void {
  if (options.countOf('create', 'renew', 'expire', 'describe') !== 1) {
    options.refuse('Command must include exactly one action: --create, --renew, --expire or --describe')
  }
  requireOptions(options, 'bootstrap-server', 'command-config')
  if (options.has('create')) requireOptions(options, 'max-life-time-period')
  if (options.has('renew')) requireOptions(options, 'hmac', 'renew-time-period')
  if (options.has('expire')) requireOptions(options, 'hmac', 'expiry-time-period')
  forbidWith(options, 'create', 'hmac', 'renew-time-period', 'expiry-time-period')
  forbidWith(options, 'renew', 'renewer-principal', 'max-life-time-period', 'expiry-time-period', 'owner-principal')
  forbidWith(options, 'expire', 'max-life-time-period', 'renew-time-period', 'owner-principal')
  forbidWith(options, 'describe', 'renew-time-period', 'max-life-time-period', 'hmac', 'expiry-time-period')
}

function announce(options: Options): string {
  const principals = (name: 'owner-principal' | 'renewer-principal') =>
    `[${options
      .values(name)
      .map((principal) => principal.trim())
      .join(', ')}]`
  if (options.has('create')) {
    return `Calling create token operation with renewers :${principals('renewer-principal')} , max-life-time-period :${options.value('max-life-time-period')}`
  }
  const hmac = options.value('hmac')
  if (options.has('renew'))
    return `Calling renew token operation with hmac :${hmac} , renew-time-period :${options.value('renew-time-period')}`
  if (options.has('expire'))
    return `Calling expire token operation with hmac :${hmac} , expire-time-period :${options.value('expiry-time-period')}`
  return options.has('owner-principal')
    ? `Calling describe token operation for owners: ${principals('owner-principal')}`
    : 'Calling describe token operation for current user.'
}

function act(client: KafkaClient, options: Options): Promise<string> {
  if (options.has('create'))
    return createToken(
      client,
      options.values('renewer-principal'),
      options.values('owner-principal'),
      Number(options.value('max-life-time-period')),
    )
  const hmac = Buffer.from(options.value('hmac') ?? '', 'base64')
  if (options.has('renew')) return renewToken(client, hmac, Number(options.value('renew-time-period')))
  if (options.has('expire')) return expireToken(client, hmac, Number(options.value('expiry-time-period')))
  return describeTokens(client, options.values('owner-principal'))
}
