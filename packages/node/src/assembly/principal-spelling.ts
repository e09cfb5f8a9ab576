/**
 * Refuses the start of a node whose settings or ACLs have certificate subjects in OpenSSL's spelling. They match in
 * release 0.7.0 and not here, so a DENY would silently stop applying.
 */
import { aclOperations, hasOpenSslKeyword, isOpenSslSubject, isPartOfOpenSslSubject } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { replaceFileDurably } from '@kavka/kernel'
import type { FileSystem, Logger } from '@kavka/kernel'
import { nodeId } from '@kavka/protocol'
import type { AccessControlEntryRecord, Uuid } from '@kavka/protocol'
import type { NodeSettings } from './node-settings.ts'

/** The ACLs are checked until they pass once, so that a later typo in an ACL cannot keep a node from restarting. */
const CHECKED_FILE = 'acl-principals-checked'
const ACLS_SHOWN_MAX = 20
const REMEDY =
  "Java's spelling is described in docs/operate/upgrade.md#certificate-principals. If the names are correct, set kavka.ssl.legacy.principal.names=false"
const RULE_PATTERN = /RULE:((?:\\.|[^\\/])*)/g
/** The options of `kavka acl`, by the code of the resource type. */
const RESOURCE_OPTIONS = ['', '', 'topic', 'group', 'cluster', 'transactional-id', 'delegation-token', 'token-owner']
const [CLUSTER, PREFIXED, DENY] = [4, 4, 2]

export function spellingErrors(settings: NodeSettings): string[] {
  if (!settings.config.kavkaSslLegacyPrincipalNames) return []
  const patterns = rulePatterns(settings).filter((text) => hasOpenSslKeyword(text) || text.includes(String.raw` \+ `))
  return [
    ...patterns.map((text) => `The pattern ${text} in ssl.principal.mapping.rules`),
    ...settings.config.superUsers.filter(misspelledIn(settings)).map((user) => `The entry ${user} in super.users`),
  ].map((subject) => `${subject} is in OpenSSL's spelling, which matches no certificate. Rewrite it. ${REMEDY}`)
}

interface AclCheckDependencies {
  readonly fs: FileSystem
  readonly logger: Logger
  readonly incarnation: { readonly id: Uuid }
  readonly fail: (cause: Error) => void
}

/** Returns a function for each new image. An image before this node's registration can have deleted ACLs. */
export function aclSpellingCheck(settings: NodeSettings, deps: AclCheckDependencies): (image: MetadataImage) => void {
  const { config, layout } = settings
  const [id, file] = [nodeId(config.nodeId), `${layout.metadataDirectory}/${CHECKED_FILE}`]
  let isDue = config.kavkaSslLegacyPrincipalNames && Boolean(config.authorizerClassName) && !deps.fs.exists(file)
  return ({ brokers, controllers, acls }) => {
    if (!isDue || (layout.isBroker ? brokers : controllers).get(id)?.incarnationId !== deps.incarnation.id) return
    isDue = false
    const isMisspelled = misspelledIn(settings)
    const found = [...acls.byId.values()].filter(({ principal }) => isMisspelled(principal))
    if (found.length > 0) return deps.fail(new Error(aclError(found)))
    try {
      replaceFileDurably(deps.fs, file, '')
    } catch (error) {
      deps.logger.warn({ err: error }, `Failed to write ${file}; the next start checks the ACLs again`)
    }
  }
}

function aclError(acls: readonly AccessControlEntryRecord[]): string {
  const deniesFirst = acls.toSorted((one, other) => one.permissionType - other.permissionType)
  return [
    `ACLs (${acls.length}) name a principal in OpenSSL's spelling, which matches no certificate. Replace them through a running node:`,
    ...deniesFirst.slice(0, ACLS_SHOWN_MAX).map((acl) => {
      const options = optionsOf(acl)
      // A shell rejects the placeholder, so pasting the line unchanged cannot delete a DENY.
      return `  kavka acl create <JAVA_SPELLING> ${options} && kavka acl delete ${quoted(acl.principal)} ${options}`
    }),
    `${REMEDY}. If no node is running, start the cluster with that setting, and replace the ACLs before clients connect`,
  ].join('\n')
}

function optionsOf(acl: AccessControlEntryRecord): string {
  const operation = Object.entries(aclOperations).find(([, code]) => code === acl.operation)?.[0] ?? 'all'
  return [
    ...(acl.permissionType === DENY ? ['--deny'] : []),
    `--operation ${operation} --${RESOURCE_OPTIONS[acl.resourceType]}`,
    ...(acl.resourceType === CLUSTER ? [] : [quoted(acl.resourceName)]),
    ...(acl.patternType === PREFIXED ? ['--prefix'] : []),
    `--host ${quoted(acl.host)}`,
  ].join(' ')
}

function quoted(word: string): string {
  return `'${word.replaceAll("'", String.raw`'\''`)}'`
}

function misspelledIn(settings: NodeSettings): (principal: string) => boolean {
  const hasRules = rulePatterns(settings).length > 0
  return (principal) => isOpenSslSubject(principal) || (hasRules && isPartOfOpenSslSubject(principal))
}

/** Includes the rules of single listeners. */
function rulePatterns({ explicit }: NodeSettings): string[] {
  return [...explicit]
    .filter(([key]) => key.endsWith('ssl.principal.mapping.rules'))
    .flatMap(([, rules]) => Array.from(rules.matchAll(RULE_PATTERN), (match) => match[1]!))
}
