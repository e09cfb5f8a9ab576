/** Applies the examples of docs/start/kubernetes.md as they are printed. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { repository } from '../../support/process/released-build.ts'
import { NAME } from './release.ts'
import type { Release } from './release.ts'

/** Returns the first code block of that language in the section. */
export function example(heading: string, language: 'sh' | 'yaml', page = 'kubernetes.md'): string {
  const sections = readFileSync(join(repository, 'docs/start', page), 'utf8').split(/^##+ /m)
  const block = sections.find((one) => one.startsWith(`${heading}\n`))?.split(`\`\`\`${language}\n`)[1]
  if (block === undefined) throw new Error(`${page} has no ${language} example under "${heading}"`)
  return block.split('\n```')[0]!
}

/** Returns Helm's option for the values of the section. */
export function exampleValues(release: Release, heading: string): string {
  const file = join(release.kubernetes.directory(), 'values.yaml')
  writeFileSync(file, example(heading, 'yaml'))
  return `--values=${file}`
}

/** Creates the Secret for TLS and SASL. Returns Helm's option. */
export async function secure(release: Release, moreNames: readonly string[] = []): Promise<string> {
  const directory = release.kubernetes.directory()
  const domain = `${release.namespace}.svc.cluster.local`
  const names = [`DNS:*.${NAME}-nodes.${domain}`, `DNS:${NAME}`, `DNS:${NAME}.${domain}`, ...moreNames]
  const ca = join(directory, 'authority.pem')
  writeFileSync(join(directory, 'admin.properties'), clientProperties('/etc/kavka/security/authority.pem'))
  writeFileSync(join(directory, 'outside.properties'), clientProperties(ca))
  release.clientOptions = ['--command-config', join(directory, 'outside.properties')]
  const certify = 'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
  const commands = [
    `${certify} -subj /CN=ca -keyout ca.key -out authority.pem`,
    `${certify} -subj /CN=node -keyout node.key -out node.crt -CA authority.pem -CAkey ca.key -addext basicConstraints=CA:FALSE -addext 'subjectAltName=${names.join()}'`,
    'cat node.key node.crt >node.pem',
    example('Use your own Secret', 'sh'),
  ]
  await release.shell(commands.join('\n'), directory)
  return exampleValues(release, 'Use your own Secret')
}

function clientProperties(ca: string): string {
  return `security.protocol=SASL_SSL
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=ScramLoginModule required username="admin" password="CHANGE-ME";
ssl.truststore.location=${ca}
`
}
