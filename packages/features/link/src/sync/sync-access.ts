/**
 * Copies ACLs and quotas. The metadata lists the entries that a link has created, so it deletes only those when the
 * source does. An entry is listed before it is created, and stays listed until it is deleted.
 */
import { alterQuotasRequest, BrokerError, ClientError, createAclsRequest, deleteAclsRequest } from '@kavka/client'
import type { Acl } from '@kavka/client'
import { listed } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import type { LinkProblem, LinkRecord } from '@kavka/protocol'
import { attempt, attemptEach, chunksOf } from '../attempts.ts'
import { isWriteLock } from '../source/write-lock.ts'
import { topicsOf, topicsOfOtherSources } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { aclsOf, NO_AUTHORIZER, quotasOf } from '../source/access-entries.ts'
import type { QuotaValue } from '../source/access-entries.ts'
import { readAgreed } from '../source/broker-agreement.ts'
import type { Source } from '../source/source.ts'
import { adoptionRule, independentTopics } from './access-scope.ts'
import { ENTRIES_PER_REQUEST, Ledger } from './ledger.ts'
import { lostTopics } from './lost-topics.ts'
import { placeholdersFor, without } from './placeholder-acls.ts'
import { coversTopic, coversTopicOrSubject, namesOneOf, PromotedAccess } from './promoted-access.ts'

const EMPTIED =
  'the source lacks a copied topic, so it may have lost its data. Nothing is deleted until you resolve or fail over that topic and the link has another one'

/** The link is about to create or reverse the topics in `joining`. */
export async function syncAcls(
  ports: LinkPorts,
  link: LinkRecord,
  source: Source,
  joining: readonly string[] = [],
): Promise<LinkProblem[]> {
  if (!link.copiesAcls) return []
  const theirs = (await readAgreed(source, 'ACLs', aclsOf))?.filter((acl) => !isWriteLock(acl)) ?? null
  const ours = await aclsOf(ports.local)
  if (theirs === null || (ours === null && theirs.length === 0)) return []
  if (ours === null) return [{ subject: 'acls', name: null, message: NO_AUTHORIZER }]
  const { lost, isIntact } = await lostTopics(ports, link, source, joining)
  const linked = topicsOf(ports.image(), link).flatMap(({ name, state }) => (state === 'linked' ? name : []))
  const promoted = new PromotedAccess([...independentTopics(ports.image(), link, joining), ...lost], theirs, ours)
  const ledger = new Ledger<'acl', Acl>(ports, link, 'acl')
  const { allowEveryoneIfNoAclFound } = ports.config()
  const isRestriction = ({ permission, resourceName }: Acl): boolean =>
    permission === 'DENY' || (allowEveryoneIfNoAclFound && !ours.some((acl) => coversTopic(acl, resourceName)))
  // The copy of a lost topic gets the source's restrictions, but no access that may be meant for a new topic.
  const isFollowed = (acl: Acl): boolean =>
    namesOneOf(acl, lost) ? isRestriction(acl) || ledger.has(acl) : promoted.isFollowed(acl)
  const { missing, obsolete } = await ledger.compare(
    exceptForeignAccess(ports, link, joining, theirs.filter(isFollowed)),
    ours,
    adoptionRule(ports.image(), link),
  )
  // Another link can have created a topic while the ledger was written.
  const allowed = exceptForeignAccess(ports, link, joining, missing).filter(({ permission }) => permission === 'ALLOW')
  const withheld = promoted.withheld(allowed)
  const create = async (acls: readonly Acl[]): Promise<void> => {
    const chunks = [...chunksOf(acls, ENTRIES_PER_REQUEST)]
    const results = await attemptEach(chunks, (chunk) => ledger.apply('create', chunk, createAclsRequest(chunk)), 1)
    for (const [, result] of results) if (!result.ok) throw result.error
  }
  const remove = async (acls: readonly Acl[]): Promise<void> => {
    for (const chunk of chunksOf(acls, ENTRIES_PER_REQUEST)) {
      await ledger.apply('delete', chunk, deleteAclsRequest(chunk))
      logDeletions(ports, link, chunk)
    }
  }
  // This order allows only what the source has allowed before or after its change, and leaves no resource without ACLs.
  const created = await attempt(async () => {
    await create(missing.filter(({ permission }) => permission === 'DENY'))
    await create(allowed.filter((acl) => !withheld.includes(acl)))
  })
  const placeholders = allowEveryoneIfNoAclFound ? placeholdersFor(created.ok ? withheld : missing) : []
  await ledger.add(placeholders.filter((acl) => !ledger.has(acl)))
  await create(without(placeholders, ours))
  const unwanted = without(obsolete, placeholders)
  if (unwanted.length > 0 && !isIntact) throw new ClientError(EMPTIED)
  const deleted = unwanted.filter(isFollowed)
  const kept = promoted.kept(deleted, allowEveryoneIfNoAclFound)
  const revoked = deleted.filter((acl) => !kept.includes(acl))
  // Only this source decides who can use its topics.
  const own = new Set([...linked, ...joining])
  const isOwn = (acl: Acl): boolean => acl.permission === 'ALLOW' && namesOneOf(acl, own)
  const dropped = [...revoked.filter(isOwn), ...(await ledger.releaseShared(revoked.filter((acl) => !isOwn(acl))))]
  await remove(dropped.filter(({ permission }) => permission === 'ALLOW'))
  if (!created.ok) throw created.error
  await remove(dropped.filter(({ permission }) => permission === 'DENY'))
  const outdated = kept.filter((acl) => linked.some((name) => !lost.has(name) && coversTopicOrSubject(acl, name)))
  return aclProblems(withheld, outdated)
}

function exceptForeignAccess(
  ports: LinkPorts,
  link: LinkRecord,
  joining: readonly string[],
  acls: readonly Acl[],
): Acl[] {
  const foreign = topicsOfOtherSources(ports.image(), link, joining)
  return acls.filter((acl) => acl.permission === 'DENY' || !namesOneOf(acl, foreign))
}

function aclProblems(withheld: readonly Acl[], outdated: readonly Acl[]): LinkProblem[] {
  return [
    ...problemOf(
      withheld,
      (names) =>
        `These ACLs are not copied, because only the source denies their access to a promoted topic: ${names}. If that DENY only locks the old topic in the source, create these ACLs here yourself. Otherwise create the DENY here too`,
    ),
    ...problemOf(
      outdated,
      (names) =>
        `The source does not have these ACLs, but they stay here because they protect a topic that is promoted, or that this link does not see in the source: ${names}. Give that topic the ACLs that it needs, and then delete these`,
    ),
  ]
}

function problemOf(acls: readonly Acl[], messageOf: (names: string) => string): LinkProblem[] {
  return acls.length === 0 ? [] : [{ subject: 'acls', name: null, message: messageOf(listed(acls.map(entryText))) }]
}

export async function syncQuotas(ports: LinkPorts, link: LinkRecord, source: Source): Promise<LinkProblem[]> {
  if (!link.copiesQuotas) return []
  const theirs = await readAgreed(source, 'quotas', quotasOf)
  const ours = await quotasOf(ports.local)
  if (theirs === null) return []
  const ledger = new Ledger(ports, link, 'quota')
  const { missing, obsolete } = await ledger.compare(theirs, ours ?? [])
  const create = (one: QuotaValue) =>
    ledger.apply('create', [one], alterQuotasRequest(one.entity, [[one.key, one.value]]))
  const existing = new Set(ours?.map(quotaKeyOf))
  if (obsolete.length > 0 && !(await lostTopics(ports, link, source)).isIntact) {
    await attemptEach(
      missing.filter((one) => !existing.has(quotaKeyOf(one))),
      create,
    )
    throw new ClientError(EMPTIED)
  }
  const remaining = new Set(theirs.map(quotaKeyOf))
  const dropped = (await ledger.releaseShared(obsolete)).filter((one) => !remaining.has(quotaKeyOf(one)))
  const results = [
    ...(await attemptEach(missing, create)),
    ...(await attemptEach(dropped, async (one) => {
      const deleted = await attempt(() =>
        ledger.apply('delete', [one], alterQuotasRequest(one.entity, [[one.key, null]])),
      )
      if (deleted.ok) return logDeletions(ports, link, [one])
      // This cluster has rejected the creation of an invalid quota too.
      const isInvalid = deleted.error instanceof BrokerError && deleted.error.code === ErrorCode.INVALID_REQUEST
      if (!isInvalid || existing.has(quotaKeyOf(one))) throw deleted.error
    })),
  ]
  const problems = results.flatMap(([{ key }, result]): LinkProblem[] =>
    result.ok
      ? []
      : [{ subject: 'quotas', name: null, message: `Failed to copy quota ${key}: ${result.error.message}` }],
  )
  if (problems.length > 0) return problems.slice(0, 1)
  await ledger.remove(obsolete.filter((one) => ledger.has(one)))
  return []
}

export function quotaKeyOf({ entity, key }: QuotaValue): string {
  return JSON.stringify([entity, key])
}

/** Each line has the whole entry, so that an operator can restore it. */
export function logDeletions(
  { logger }: LinkPorts,
  { name }: LinkRecord,
  entries: readonly (Acl | QuotaValue)[],
  cause = 'its source has deleted it',
): void {
  for (const entry of entries)
    logger.info(
      { link: name, entry },
      `Cluster link ${name} deleted ${'principal' in entry ? 'ACL' : 'quota'} ${entryText(entry)}, because ${cause}`,
    )
}

export function entryText(entry: Acl | QuotaValue): string {
  return 'principal' in entry
    ? `${entry.permission === 'DENY' ? 'DENY ' : ''}${entry.principal} ${entry.operation} ${entry.resourceName}`
    : `${entry.key} of ${entry.entity.map(({ type, name }) => (name === null ? `the default ${type}` : `${type} ${name}`)).join(' with ')}`
}
