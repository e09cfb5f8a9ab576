import { relative } from 'node:path'
import { commandName } from '../command-name.ts'
import { nextStepsText, openProtectionsText } from './protections-text.ts'
import type { SecuredCluster } from './secure-directory.ts'
import { MECHANISM } from './secured-lines.ts'
import type { SecureOptions } from './secured-lines.ts'

/**
 * Connection instructions for a secured cluster, by client type. Passwords are never printed, because terminal output
 * may be recorded.
 */
export function connecting(secured: SecuredCluster): string {
  const { brokers, authorityFile, clientFile, administrator, protections } = secured
  const { name } = administrator
  const file = near(clientFile)
  const grant =
    secured.allowsEveryone || protections.every(({ acls }) => acls === 'off')
      ? ''
      : `A new user has no permissions until you grant them with ACLs:
  ${commandName()} acl create alice --producer --topic orders --command-config ${file}
`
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
${grant}`
}

export function securedText(
  secured: SecuredCluster,
  run: Pick<SecureOptions, 'phase'> & { readonly directory: string },
): string {
  return `Updated ${secured.members.map(near).join(', ')}. Certificates and passwords are in ${near(secured.clientFile).replace(/[^/]*$/, '')}
Move authority-key.pem to a safe place: this CA key can impersonate any node. You need it to run this command again.
${openProtectionsText(secured, run.directory)}${replacedStoresText(secured)}
${nextStepsText(secured.protections, run)}

${consoleText(secured)}
${prometheusText(secured)}
${connecting(secured)}`
}

function prometheusText({ scrapeFile }: SecuredCluster): string {
  return scrapeFile === null ? '' : `Metrics and alerts: prometheus --config.file=${near(scrapeFile)}\n`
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
