/** States who gains and who loses access when ACLs are created or deleted. */
import type { Acl, AclOperation } from '@kavka/client'
import { counted, enumerated } from '../../diagnosis/wording.ts'
import type { Effect } from '../plan.ts'
import type { AclEvidence } from './acl-evidence.ts'
import { AclIndex, resourceKey } from './acl-index.ts'
import { aclKey, effectiveOperations } from './acl-input.ts'
import type { AclResource } from './acl-input.ts'

const RESOURCE_NOUNS: Readonly<Record<string, string>> = {
  TOPIC: 'topic',
  GROUP: 'group',
  TRANSACTIONAL_ID: 'transactional ID',
  DELEGATION_TOKEN: 'delegation token',
  USER: 'token owner',
}
const UNKNOWN_CALLER = 'Your principal comes from a certificate or a token, so you may be among those who lose access.'

interface Transition {
  readonly before: AclIndex
  readonly after: AclIndex
  /** The patterns of the ACLs that are created or deleted. */
  readonly resources: readonly AclResource[]
}

/** An ACL that already exists, or is already deleted, has no effect. */
export function aclEffects(
  { created = [], deleted = [] }: { readonly created?: readonly Acl[]; readonly deleted?: readonly Acl[] },
  evidence: AclEvidence,
): { readonly effects: readonly Effect[]; readonly unknown: readonly string[] } {
  const existing = evidence.existing ?? deleted
  const [existingKeys, deletedKeys] = [new Set(existing.map(aclKey)), new Set(deleted.map(aclKey))]
  const added = created.filter((acl) => !existingKeys.has(aclKey(acl)))
  const removed = deleted.filter((acl) => existingKeys.has(aclKey(acl)))
  const kept = existing.filter((acl) => !deletedKeys.has(aclKey(acl)))
  const transition = {
    before: new AclIndex(existing, evidence.allowsEveryone),
    after: new AclIndex([...kept, ...added], evidence.allowsEveryone),
    resources: [...new Map([...added, ...removed].map((acl) => [resourceKey(acl), acl])).values()],
  }
  const effects = [
    ...callerEffects(transition, evidence),
    ...opennessEffects(transition),
    ...grouped(added).map(creationEffect),
    ...grouped(removed).map((acls) => deletionEffect(acls, transition, evidence)),
  ]
  const mayHitCaller = evidence.caller === null && effects.some(({ kind }) => kind === 'revokes')
  return { effects, unknown: [...evidence.unknown, ...(mayHitCaller ? [UNKNOWN_CALLER] : [])] }
}

export function aclResourceText({ resourceType, resourceName, patternType }: AclResource): string {
  if (resourceType === 'CLUSTER') return 'the cluster'
  const noun = RESOURCE_NOUNS[resourceType] ?? resourceType
  if (patternType === 'PREFIXED') return `${noun}s with prefix ${resourceName}`
  return resourceName === '*' ? `all ${noun}s` : `${noun} ${resourceName}`
}

/** The ACLs of a group differ only in their operation. */
function grouped(acls: readonly Acl[]): readonly (readonly Acl[])[] {
  return [...Map.groupBy(acls, (acl) => aclKey({ ...acl, operation: 'ANY' })).values()]
}

function accessText(acls: readonly Acl[]): string {
  const first = acls[0]!
  const host = first.host === '*' ? '' : ` from ${first.host}`
  const principal = first.principal === 'User:*' ? 'all users (User:*)' : first.principal
  return `${acls.map(({ operation }) => operation).join(', ')} on ${aclResourceText(first)} for ${principal}${host}`
}

function creationEffect(acls: readonly Acl[]): Effect {
  return acls[0]!.permission === 'ALLOW'
    ? { kind: 'grants', text: `Allows ${accessText(acls)}.`, count: acls.length }
    : { kind: 'revokes', text: `Denies ${accessText(acls)}. This overrides every ALLOW ACL.`, count: acls.length }
}

function deletionEffect(acls: readonly Acl[], { before, after }: Transition, { superUsers }: AclEvidence): Effect {
  const [first, count] = [acls[0]!, acls.length]
  const text = `Deletes ${first.permission} ${accessText(acls)}.`
  if (superUsers.includes(first.principal))
    return { kind: 'deletes', text: `${text} A super user keeps its access.`, count }
  const [from, to] = first.permission === 'ALLOW' ? [before, after] : [after, before]
  const changed = operationsOf(first).filter((one) => from.allows(first, one, first) && !to.allows(first, one, first))
  if (changed.length === 0) return { kind: 'deletes', text, count }
  return first.permission === 'ALLOW'
    ? { kind: 'revokes', text: `${text} ${first.principal} loses ${changed.join(', ')}.`, count }
    : { kind: 'deletes', text: `${text} ${first.principal} gains ${changed.join(', ')}.`, count }
}

function* opennessEffects({ before, after, resources }: Transition): Iterable<Effect> {
  const closed = resources.filter((one) => before.isOpen(one) && !after.isOpen(one))
  const opened = resources.filter((one) => !before.isOpen(one) && after.isOpen(one))
  const reason = 'Because allow.everyone.if.no.acl.found is true'
  if (closed.length > 0) {
    const text = `Creates the first ACL on ${resourcesText(closed)}. ${reason}, every principal has access now. Afterwards, only super users and principals with an ALLOW ACL have access.`
    yield { kind: 'revokes', text }
  }
  if (opened.length > 0)
    yield {
      kind: 'grants',
      text: `Deletes the last ACL on ${resourcesText(opened)}. ${reason}, every principal gains full access.`,
    }
}

function* callerEffects({ before, after, resources }: Transition, evidence: AclEvidence): Iterable<Effect> {
  const { caller, superUsers } = evidence
  if (caller === null || superUsers.includes(caller.principal)) return
  const loses = (operation: AclOperation, resource: AclResource): boolean =>
    before.allows(caller, operation, resource) && !after.allows(caller, operation, resource)
  const lost = resources.filter((resource) => operationsOf(resource).some((one) => loses(one, resource)))
  if (lost.length === 0) return
  const isLockedOut = lost.some((resource) => resource.resourceType === 'CLUSTER' && loses('ALTER', resource))
  const lockout = isLockedOut ? ' Without ALTER on the cluster, you cannot undo this change.' : ''
  yield { kind: 'revokes', text: `You (${caller.principal}) lose access to ${resourcesText(lost)}.${lockout}` }
}

function operationsOf({ resourceType }: AclResource): readonly AclOperation[] {
  return effectiveOperations(resourceType).filter((one) => one !== 'ALL')
}

function resourcesText(resources: readonly AclResource[]): string {
  const names = enumerated(resources.map(aclResourceText))
  return resources.length === 1 ? names : `${counted(resources.length, 'resource')} (${names})`
}
