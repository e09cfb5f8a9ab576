import { Option } from 'commander'
import type { Command } from 'commander'
import { withAdvertisedHost } from '../node/advertised-host.ts'
import { applyAfterStart, applyOption } from '../node/apply-option.ts'
import type { AfterStart, ApplyOptions } from '../node/apply-option.ts'
import { refuseUnreachableNode } from '../node/default-listeners.ts'
import { isInImage } from '../node/image-paths.ts'
import { withLastingData } from '../node/lasting-data.ts'
import { readNodeSettings } from '../node/node-settings.ts'
import type { LoadedNodeSettings } from '../node/node-settings.ts'
import { withZooKeeperClaim } from '../node/zookeeper-claim.ts'
import { CHILD_VARIABLE, furtherDirectoriesOf } from '../processes/process-names.ts'
import { UsageError } from '../usage-error.ts'

/** `kavka server FILE`: runs one node in the foreground until it receives a stop signal. */
export function addServerCommand(program: Command): void {
  program
    .command('server')
    .argument('[file]', 'server.properties; KAFKA_* variables override it')
    .option(
      '--override <key=value>',
      'override a setting from the file or the environment; may be repeated',
      (one, before: string[]) => [...before, one],
      [],
    )
    .option('--check', 'validate the settings, keys and data directories, and exit without starting the node')
    .addOption(applyOption().env('KAVKA_APPLY'))
    .addOption(new Option('--apply-config <file>', 'the client properties for --apply').env('KAVKA_APPLY_CONFIG'))
    .description('run one node in the foreground')
    .action(async (file: string | undefined, options: ApplyOptions & { override: string[]; check?: true }) => {
      if (process.env[CHILD_VARIABLE] !== undefined && process.send !== undefined)
        return (await import('../processes/run-child.ts')).runChild()
      const given = withLastingData(
        readNodeSettings({ file: file ?? null, environment: process.env, overrides: options.override }),
      )
      refuseUnreachableNode(given.layout, given.givenKeys)
      const { settings, store } = await withAdvertisedHost(given)
      const apply = await applyAfterStart(options, settings, 'server')
      const afterStart: AfterStart | undefined =
        store === null
          ? apply
          : async (node, signal) => {
              store()
              await apply?.(node, signal)
            }
      if (options.check) return check(settings)
      const claimed = isInImage(process.env) ? await withZooKeeperClaim(settings) : settings
      // A new node that stops while it waits for its quorum must not look like an upgraded one at its next start.
      if (store !== null) process.once('exit', store)
      const { runNode, withNewClusterWarning } = await import('../node/run-node.ts')
      if (settings.config.kavkaProcesses === 1 && furtherDirectoriesOf(settings).length === 0)
        return runNode(withNewClusterWarning(claimed), null, afterStart)
      const { runHost } = await import('../processes/run-host.ts')
      return runHost(withNewClusterWarning(claimed), afterStart)
    })
}

async function check(settings: LoadedNodeSettings): Promise<void> {
  const { problemsOf } = await import('./check-settings.ts')
  const problems = await problemsOf(settings)
  if (problems.length > 0) throw new UsageError(problems.map((problem) => `kavka: ${problem}`).join('\n'))
  for (const warning of settings.warnings) process.stderr.write(`kavka: warning: ${warning}\n`)
  process.stdout.write(`The configuration of node ${settings.config.nodeId} is valid.\n`)
}
