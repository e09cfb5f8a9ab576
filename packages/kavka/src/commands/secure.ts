import type { Command } from 'commander'
import { appended } from '../session/client-options.ts'
import { runLocalChange, withPlanOptions } from '../session/local-change.ts'
import type { LocalOptions } from '../session/local-change.ts'

interface SecureCommandOptions extends LocalOptions {
  readonly host?: readonly string[]
  readonly installedAt?: string
  readonly acls?: boolean
  readonly httpTls?: boolean
  readonly metricsAuth?: boolean
  readonly console?: true
  readonly transition?: true
}

/** `kavka secure DIRECTORY`: enables TLS, SASL and ACLs in a cluster's properties files. */
export function addSecureCommand(program: Command): void {
  withPlanOptions(program.command('secure'))
    .argument('<directory>', 'directory with one .properties file per node')
    .option('--host <name>', 'additional host name or IP address for the node certificates; may be repeated', appended)
    .option(
      '--installed-at <directory>',
      'path of the directory on the node hosts (default: as in the previous run, or else its current path)',
    )
    .option('--acls', 'enable ACL authorization, with the administrator as a super user (default in a first run)')
    .option('--no-acls', 'let every authenticated user do everything')
    .option('--http-tls', 'require HTTPS on the HTTP ports that other hosts can reach (default in a first run)')
    .option('--no-http-tls', 'serve plain HTTP, for a proxy that terminates TLS')
    .option(
      '--metrics-auth',
      'require the credential in security/prometheus.yaml for the metrics (default in a first run)',
    )
    .option('--no-metrics-auth', 'serve the metrics, with their topic, group and user names, to everyone')
    .option('--console', 'enable the web console where it is off, and require HTTPS even on a loopback address')
    .option(
      '--transition',
      'for a running cluster: keep accepting its current clients until you run the command again without this option',
    )
    .description(
      'enable TLS, SASL and ACLs: generate certificates, credentials and a Prometheus configuration, and update the properties files',
    )
    .action(async (directory: string, given: SecureCommandOptions) => {
      const { host = [], installedAt, acls, httpTls, metricsAuth, transition } = given
      const [{ prepareSecuring }, { securedText }] = await Promise.all([
        import('../secure/secure-directory.ts'),
        import('../secure/connecting.ts'),
      ])
      const phase = transition === true ? 'transition' : 'closed'
      const protections = { acls, 'http-tls': httpTls, 'metrics-auth': metricsAuth }
      const options = { hosts: host, installedAt: installedAt ?? null, phase, protections } as const
      await runLocalChange(
        given,
        `Secure the cluster in ${directory}`,
        () => prepareSecuring(directory, { ...options, hasConsole: given.console === true }),
        (secured) => securedText(secured, { phase, directory }),
      )
    })
}
