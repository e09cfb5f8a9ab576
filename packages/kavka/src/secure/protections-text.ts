/** Tells the operator what a run of `kavka secure` has left open, and what to do next. */
import { commandName, shellWord } from '../command-name.ts'
import { PROTECTIONS } from './protections.ts'
import type { NodeProtections, Protection, ProtectionOptions } from './protections.ts'
import type { SecuredCluster } from './secure-directory.ts'

const RISKS: Readonly<Record<Protection, string>> = {
  acls: "ACLs are disabled, so every user can do everything, including changing the administrator's password.",
  'http-tls': 'The HTTP ports do not use TLS, so passwords and records are unencrypted unless a proxy terminates TLS.',
  'metrics-auth': 'The metrics need no authentication, and they name topics, groups and users.',
}

const PREPARATIONS: Readonly<Record<keyof NodeProtections, string>> = {
  listeners: 'Configure TLS and credentials in all Kafka clients.',
  acls: `Create ACLs for all users. They are stored, but not enforced yet.`,
  'http-tls': 'Switch all HTTP clients and health probes to HTTPS.',
  'metrics-auth': 'Give Prometheus the new scrape configuration.',
}

const EVERYONE_ALLOWED = `Warning: allow.everyone.if.no.acl.found=true lets every user use all resources that have no ACL. Unless the cluster resource has one, that includes changing the administrator's password.
To change this, create ACLs for all users, and set it to false in every node's file.
`

/** Empty if the cluster has no exception. */
export function openProtectionsText({ protections, allowsEveryone }: SecuredCluster, directory: string): string {
  return `${disabledText(protections, directory)}${allowsEveryone ? EVERYONE_ALLOWED : ''}`
}

function disabledText(nodes: readonly NodeProtections[], directory: string): string {
  const off = PROTECTIONS.filter((name) => nodes.some((node) => node[name] === 'off'))
  if (off.length === 0) return ''
  const options = off.map((name) => `--${name}`).join(' ')
  return `${off.map((name) => `Warning: ${RISKS[name]}\n`).join('')}To change this, run \`${commandName()} secure ${shellWord(directory)} ${options}\`. Add --transition if clients must keep running.
`
}

export function nextStepsText(
  nodes: readonly NodeProtections[],
  { phase, directory }: Pick<ProtectionOptions, 'phase'> & { readonly directory: string },
): string {
  const pending = (['listeners', ...PROTECTIONS] as const).filter((name) =>
    nodes.some((node) => node[name] === 'pending'),
  )
  const staysClosed =
    phase === 'transition' && !pending.includes('listeners')
      ? `The Kafka listeners still require TLS and SASL, because an earlier run secured them. If the nodes never started with
those settings, add kavka.security.transition=true to every file and repeat this command.\n`
      : ''
  if (pending.length === 0) return `${staysClosed}Start the nodes, or do a rolling restart if they are running.`
  const steps = [
    'Do a rolling restart. The nodes still accept their current clients.',
    ...pending.map((name) => PREPARATIONS[name]),
    `Run \`${commandName()} secure ${shellWord(directory)}\`, and do another rolling restart.`,
  ]
  return `${staysClosed}Next steps:\n${steps.map((step, index) => `  ${index + 1}. ${step}`).join('\n')}`
}
