import type { Command } from 'commander'
import { appended } from '../session/client-options.ts'

interface SecureCommandOptions {
  readonly host?: readonly string[]
  readonly installedAt?: string
  readonly acls?: true
  readonly console?: true
  readonly transition?: true
}

/** `kavka secure DIRECTORY`: enables TLS and SASL in a cluster's properties files. */
export function addSecureCommand(program: Command): void {
  program
    .command('secure')
    .argument('<directory>', 'directory with one .properties file per node')
    .option('--host <name>', 'additional host name or IP address for the node certificates; may be repeated', appended)
    .option(
      '--installed-at <directory>',
      'path of the directory on the node hosts (default: as in the previous run, or else its current path)',
    )
    .option('--acls', 'enable ACL authorization, with the administrator as a super user')
    .option('--console', 'serve the web console over HTTPS; the metrics and health checks then use HTTPS too')
    .option(
      '--transition',
      'for a running cluster: keep accepting unsecured connections until you run the command again without this option',
    )
    .description(
      'enable TLS and SASL: generate certificates, a cluster secret and an administrator, and update the properties files',
    )
    .action(async (directory: string, given: SecureCommandOptions) => {
      const { host = [], installedAt, acls, transition } = given
      const [{ secureDirectory }, { securedText }] = await Promise.all([
        import('../secure/secure-directory.ts'),
        import('../secure/connecting.ts'),
      ])
      const phase = transition === true ? 'transition' : 'closed'
      const options = { hosts: host, installedAt: installedAt ?? null, phase, hasAcls: acls === true } as const
      const secured = await secureDirectory(directory, { ...options, hasConsole: given.console === true })
      process.stdout.write(securedText(secured, { ...options, directory }))
    })
}
