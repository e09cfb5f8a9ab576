import { relative } from 'node:path'
import { commandName } from '../command-name.ts'
import type { SecuredCluster } from './secure-directory.ts'
import { MECHANISM } from './secured-lines.ts'
import type { SecureOptions } from './secured-lines.ts'

/**
 * Connection instructions for a secured cluster, by client type. Passwords are never printed, because terminal output
 * may be recorded.
 */
export function connecting({ brokers, authorityFile, clientFile, administrator: { name } }: SecuredCluster): string {
  const file = near(clientFile)
  return `Java, and Kafka's tools with --command-config: use ${file}.

librdkafka (Python, Go, C#, PHP …):
  bootstrap.servers=${brokers}
  security.protocol=SASL_SSL
  ssl.ca.location=${authorityFile}
  sasl.mechanism=${MECHANISM}
  sasl.username=${name}
  sasl.password=…

kafkajs:
  new Kafka({
    brokers: ${JSON.stringify(brokers.split(','))},
    ssl: { ca: [readFileSync('${authorityFile}')] },
    sasl: { mechanism: '${MECHANISM.toLowerCase()}', username: '${name}', password },
  })

The password of ${name} is in ${file}. To create more users:
  ${commandName()} user create alice --command-config ${file}
`
}

const OPEN_METRICS = `Metrics are still served without authentication. To require it, set kavka.http.users=NAME:PASSWORD in each file and use
HTTPS (--console or kavka.http.tls=true), or disable the HTTP port with kavka.http.port=-1.
`

export function securedText(
  secured: SecuredCluster,
  { phase, directory, installedAt }: Pick<SecureOptions, 'phase' | 'installedAt'> & { readonly directory: string },
): string {
  const kavka = commandName()
  const next =
    phase === 'closed'
      ? 'Start the nodes, or restart them if they were already secured.'
      : `Do a rolling restart. Unsecured connections are still accepted, so configure the clients' credentials now. Then run
\`${kavka} secure ${directory}${installedAt === null ? '' : ` --installed-at ${installedAt}`}\` and do another rolling restart to require authentication.`
  return `Updated ${secured.members.map(near).join(', ')}. Certificates and passwords are in ${near(secured.clientFile).replace(/[^/]*$/, '')}
Move authority-key.pem to a safe place: this CA key can impersonate any node. You need it to run this command again.
${secured.hasOpenMetrics ? OPEN_METRICS : ''}${replacedStoresText(secured)}
${next}

${consoleText(secured)}

${connecting(secured)}`
}

function replacedStoresText({ replacedStores }: SecuredCluster): string {
  return replacedStores.length === 0
    ? ''
    : `Warning: the command replaced your own ssl.keystore.location or ssl.truststore.location in ${replacedStores.map(near).join(', ')}.
Clients that trust only your CA will fail after a restart. To keep your certificates, set them with the prefix listener.name.LISTENER.
See docs/operate/security.md#use-your-own-certificates.
`
}

function consoleText({ consoleUrl, administrator }: SecuredCluster): string {
  return consoleUrl === null
    ? 'The web console is off. To serve it over HTTPS, run this command again with --console.'
    : `Web console: ${consoleUrl} (log in as ${administrator.name})`
}

function near(path: string): string {
  const shorter = relative(process.cwd(), path)
  return shorter.startsWith('..') ? path : shorter
}
