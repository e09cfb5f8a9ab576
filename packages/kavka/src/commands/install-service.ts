import type { Command } from 'commander'
import { systemdProblem } from '../service/service-host.ts'
import { installService, uninstallService, unitTextFor } from '../service/service.ts'
import type { ServiceOptions } from '../service/service.ts'
import { runLocalChange, withPlanOptions } from '../session/local-change.ts'
import type { LocalOptions } from '../session/local-change.ts'
import { UsageError } from '../usage-error.ts'

interface Flags extends LocalOptions {
  readonly name: string
  readonly user: string
  readonly print?: true
  readonly uninstall?: true
}

/** `kavka install-service [FILE]`: installs the node as a systemd service. */
export function addInstallServiceCommand(program: Command): void {
  withPlanOptions(program.command('install-service'))
    .argument('[file]', 'properties file (default: /etc/kavka/server.properties, created if missing)')
    .option('--name <name>', 'service name, for running several nodes on one host', 'kavka')
    .option('--user <user>', 'user that runs the service; created if missing', 'kavka')
    .option('--print', 'print the unit file without installing it')
    .option('--uninstall', 'stop and remove the service; keep its settings and data')
    .description('install and start a node as a systemd service that starts at boot')
    .action(async (file: string | undefined, flags: Flags) => {
      const { name, user, print, uninstall } = flags
      for (const word of [name, user])
        if (!/^[\w][\w@.-]*$/.test(word)) throw new UsageError(`kavka: invalid service or user name '${word}'`)
      const options: ServiceOptions = { file: file ?? null, name, user }
      if (print === true) return void process.stdout.write(unitTextFor(options))
      // Without root, reading the settings can fail with a less helpful error.
      const problem = flags.dryRun === true ? null : systemdProblem()
      if (problem !== null) throw new UsageError(`kavka: ${problem}`)
      const [verb, prepare] = uninstall === true ? ['Remove', uninstallService] : ['Install', installService]
      await runLocalChange(flags, `${verb} ${name}.service`, () => prepare(options))
    })
}
