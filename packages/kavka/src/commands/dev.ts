import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Command } from 'commander'
import { commandName } from '../command-name.ts'
import { applyAfterStart, applyOption } from '../node/apply-option.ts'
import type { ApplyOptions } from '../node/apply-option.ts'
import { ignoredVariablesWarning } from '../node/left-over-variables.ts'
import { bucketOfSingleNode } from '../node/local-bucket.ts'
import { localHttpProperties } from '../node/local-console.ts'
import { parseOverride, settingsOf } from '../node/node-settings.ts'
import { withoutSyncIfTemporary } from '../node/temporary-data.ts'
import { wholeNumber } from '../session/client-options.ts'
import { UsageError } from '../usage-error.ts'

interface DevOptions extends ApplyOptions {
  readonly port: number
  readonly data?: string
  readonly override: readonly string[]
}

/**
 * `kavka dev`: one combined node for development. Its data is deleted on exit unless `--data` is given.
 */
export function addDevCommand(program: Command): void {
  program
    .command('dev')
    .option('--port <port>', 'port for clients; the controller uses this port plus 100', wholeNumber('--port', 1), 9092)
    .option('--data <directory>', 'data directory (default: a temporary directory that is deleted on exit)')
    .option(
      '--override <key=value>',
      'override a node setting; may be repeated',
      (one, before: string[]) => [...before, one],
      [],
    )
    .addOption(applyOption())
    .description('run one node for development')
    .action(async (options: DevOptions) => {
      const { runNode } = await import('../node/run-node.ts')
      const data = options.data ?? mkdtempSync(join(tmpdir(), 'kavka-dev-'))
      const given = new Map([...devProperties(options.port, data), ...options.override.map(parseOverride)])
      const properties = withoutSyncIfTemporary(given, options.data === undefined ? data : null)
      const settings = settingsOf(new Map([...properties, ...localHttpProperties(settingsOf(properties))]))
      const leftOver = ignoredVariablesWarning(process.env)
      try {
        const warnings = leftOver === null ? settings.warnings : [leftOver, ...settings.warnings]
        await runNode({ ...settings, warnings }, null, await applyAfterStart(options, settings, 'development'))
      } catch (error) {
        throw isPortTaken(error) ? new UsageError(portAdvice(options.port)) : error
      } finally {
        if (options.data === undefined) rmSync(data, { recursive: true, force: true })
      }
    })
}

/** The node's own error suggests editing `listeners`, but `kavka dev` has no properties file. */
function isPortTaken(error: unknown): boolean {
  return error instanceof UsageError && error.message.includes('(EADDRINUSE)')
}

function portAdvice(port: number): string {
  const other = `${commandName()} dev --port ${port + 1}`
  return `kavka: port ${port} or ${port + 100} is in use, perhaps by another \`${commandName()} dev\`: stop it, or choose other ports with \`${other}\``
}

/** Not derived from the port, so that the data can be reopened with a different port. */
const DEV_CLUSTER_ID = 'kavka-dev-cluster-0001'

/** The properties of a development node: loopback listeners and no initial rebalance delay. */
export function devProperties(port: number, dataDirectory: string): ReadonlyMap<string, string> {
  return new Map([
    ['process.roles', 'broker,controller'],
    ['node.id', '1'],
    ['kavka.cluster.id', DEV_CLUSTER_ID],
    ['controller.quorum.voters', `1@127.0.0.1:${port + 100}`],
    ['listeners', `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${port + 100}`],
    ['controller.listener.names', 'CONTROLLER'],
    ['log.dirs', dataDirectory],
    bucketOfSingleNode(dataDirectory),
    ['offsets.topic.num.partitions', '4'],
    ['group.initial.rebalance.delay.ms', '0'],
  ])
}
