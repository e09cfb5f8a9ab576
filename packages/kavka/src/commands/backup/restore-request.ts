/** Turns the options of `kavka restore` into its request. */
import { randomBytes } from 'node:crypto'
import { positionIn } from '@kavka/client'
import { uuidFromBytes } from '@kavka/protocol'
import type { RestoreBackupRequest } from '@kavka/protocol'
import { pairsOf } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { expandUnits } from '../../units.ts'
import { UsageError } from '../../usage-error.ts'

export interface RestoreOptions extends ClientOptions {
  readonly from?: string
  readonly backup?: string
  readonly at?: string
  readonly topic?: readonly string[]
  readonly as?: string
  readonly config?: readonly string[]
  readonly replicationFactor?: number
  readonly offsetGap?: number
  readonly skipAcls?: true
  readonly allowDataLoss?: true
  readonly skipClusterRestore?: true
  readonly readOnly?: true
  readonly dryRun?: true
  readonly wait: boolean
}

const REPLICATION_FACTOR_MAX = 32_767

export function restoreRequestOf(options: RestoreOptions, nowMs: number): RestoreBackupRequest {
  const { from = null, backup = null, replicationFactor = -1, offsetGap = -1 } = options
  const names = [...new Set(options.topic)]
  if (options.as !== undefined && names.length !== 1) throw new UsageError('kavka: --as requires exactly one --topic')
  if (replicationFactor > REPLICATION_FACTOR_MAX)
    throw new UsageError(`kavka: --replication-factor must be at most ${REPLICATION_FACTOR_MAX}`)
  return {
    restoreId: uuidFromBytes(randomBytes(16)),
    from,
    backupId: backup,
    atMs: options.at === undefined ? -1 : parseTime(options.at, nowMs),
    topics: names.map((name) => ({ name, newName: options.as ?? name })),
    configs: Object.entries(expandUnits(pairsOf(options.config, '--config'))).map(([name, value]) => ({ name, value })),
    replicationFactor,
    offsetGap,
    readOnly: options.readOnly === true,
    skipAcls: options.skipAcls === true,
    allowDataLoss: options.allowDataLoss === true,
    validateOnly: options.dryRun === true,
  }
}

function parseTime(text: string, nowMs: number): number {
  const position = positionIn(text.startsWith('@') ? text : `@${text}`, nowMs)
  if (position?.kind === 'time') return position.value
  throw new UsageError(
    `kavka: invalid time '${text}' for --at: expected an existing date and time as in \`kavka backup list\`, such as 2026-12-31T12:00:00Z, or -2h`,
  )
}
