/**
 * Decides which protections a node gets in addition to TLS and SASL. A first run enables all of them. A later run keeps
 * the earlier choices, so that a certificate renewal never locks out clients, and it never disables what is enforced.
 */
import { isLoopbackHost, readPropertiesText, servesHttps } from '@kavka/kernel'
import type { NodeSettings } from '@kavka/node'
import type { ClusterMember } from '../cluster/cluster-directory.ts'
import { UsageError } from '../usage-error.ts'
import { hasSecuredLines } from './properties-text.ts'

/** The names are those of the command's options. */
export const PROTECTIONS = ['acls', 'http-tls', 'metrics-auth'] as const
export type Protection = (typeof PROTECTIONS)[number]

/**
 * `pending`: clients can prepare, and the next run without `--transition` enforces it. `unneeded`: the HTTP ports
 * bind the loopback, and the node enables TLS if that changes. `off`: the user's choice.
 */
export type ProtectionState = 'enforced' | 'pending' | 'unneeded' | 'off'

/** `listeners` stands for TLS and SASL on the Kafka listeners. */
export type NodeProtections = Readonly<Record<Protection | 'listeners', ProtectionState>>

export interface ProtectionOptions {
  readonly phase: 'transition' | 'closed'
  /** The explicit options, such as `--acls` or `--no-acls`. */
  readonly protections?: Readonly<Partial<Record<Protection, boolean | undefined>>>
  /** Enables the web console, and HTTPS on the brokers' HTTP ports. */
  readonly hasConsole?: boolean
}

interface Declaration {
  readonly setting: string
  /** Records a choice that no setting shows yet. It is matched literally in users' files, so it must not change. */
  readonly remark: string
  readonly isEnforced: (node: NodeSettings) => boolean
}

const DECLARATIONS: Readonly<Record<Protection, Declaration>> = {
  acls: {
    setting: 'authorizer.class.name',
    remark: '# ACLs are enforced after the next run of `kavka secure` without --transition.',
    isEnforced: ({ config }) => config.authorizerClassName !== '',
  },
  'http-tls': {
    setting: 'kavka.http.tls',
    remark: '# The HTTP ports require TLS after the next run of `kavka secure` without --transition.',
    isEnforced: (node) => servesHttps(node) && !node.config.kavkaHttpTlsTransition,
  },
  'metrics-auth': {
    setting: 'kavka.http.users',
    remark: '# The metrics require authentication after the next run of `kavka secure` without --transition.',
    isEnforced: ({ config }) => config.kavkaHttpUsers.length > 0,
  },
}

/** Release 0.7.0 wrote this remark for ACLs. */
const EARLIER_ACLS_REMARK = '# Access control lists hold from when `kavka secure` runs without --transition.'

export const AUTO_TLS = 'kavka.http.tls.auto'

/** Written with `--transition`, for commands that must leave the phase as it is. */
const IN_TRANSITION = '# --transition'

/** Throws a UsageError if an option would disable a protection that is enforced. */
export function protectionsOf(
  member: ClusterMember,
  members: readonly ClusterMember[],
  { phase, protections = {}, hasConsole }: ProtectionOptions,
): NodeProtections {
  const secured = members.filter(({ file }) => hasSecuredLines(readPropertiesText(file)))
  // A node added to a secured cluster inherits the choices of the others.
  const models = secured.includes(member) ? [member] : secured
  const { http, isBroker } = member.settings.layout
  const stateOf = (name: Protection, deciding: readonly ClusterMember[], isNeeded = true): ProtectionState => {
    const { setting, remark, isEnforced } = DECLARATIONS[name]
    const enforcing = [member, ...deciding].find(({ settings }) => isEnforced(settings))
    if (enforcing !== undefined && protections[name] === false) {
      throw new UsageError(
        `kavka: --no-${name} would weaken ${enforcing.file}, which sets ${setting}. ` +
          "To disable the setting, remove it from every node's file; nothing was changed",
      )
    }
    if (enforcing !== undefined) return 'enforced'
    const hasChosen = (one: ClusterMember): boolean =>
      hasRemark(one, remark) || (name === 'http-tls' && one.settings.config.kavkaHttpTlsAuto)
    const isWanted = protections[name] ?? (deciding.length === 0 || deciding.some(hasChosen))
    if (!isNeeded) return 'unneeded'
    if (!isWanted) return 'off'
    return phase === 'transition' ? 'pending' : 'enforced'
  }
  const acceptsPlaintext = models.length === 0 || models.some(({ settings }) => settings.config.kavkaSecurityTransition)
  const hasConsoleTls = hasConsole === true && isBroker && http.port >= 0 && protections['http-tls'] !== false
  const isTlsWanted =
    protections['http-tls'] ?? !models.some(({ settings }) => settings.explicit.get(AUTO_TLS) === 'false')
  // `kavka.http.port=-1` does not matter, because a service can have a port of its own.
  const isTlsDeferred = isTlsWanted && isLoopbackHost(http.host)
  return {
    listeners: phase === 'transition' && acceptsPlaintext ? 'pending' : 'enforced',
    // One node without ACLs would expose the whole cluster.
    acls: stateOf('acls', secured),
    'http-tls': hasConsoleTls ? 'enforced' : stateOf('http-tls', models, !isTlsDeferred),
    'metrics-auth': stateOf('metrics-auth', models),
  }
}

/** The comments from which `protectionsOf` and `phaseOf` learn the choices of this run. */
export function protectionRemarks(states: NodeProtections): readonly string[] {
  const deferred = PROTECTIONS.filter((name) => states[name] === 'pending')
  return [
    ...(Object.values(states).includes('pending') ? [IN_TRANSITION] : []),
    ...deferred.map((name) => DECLARATIONS[name].remark),
  ]
}

export function phaseOf(member: ClusterMember): ProtectionOptions['phase'] {
  return member.settings.config.kavkaSecurityTransition || hasRemark(member, IN_TRANSITION) ? 'transition' : 'closed'
}

function hasRemark({ file }: ClusterMember, remark: string): boolean {
  return readPropertiesText(file).replace(EARLIER_ACLS_REMARK, DECLARATIONS.acls.remark).split(/\r?\n/).includes(remark)
}
