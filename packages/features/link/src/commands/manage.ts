/** Creates, changes and deletes links. */
import { BrokerError } from '@kavka/client'
import { checkNewLink } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { LinkRecord, LinkResults } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { changeLink, topicsOf } from '../link-metadata.ts'
import { aclsOf, NO_AUTHORIZER } from '../source/access-entries.ts'
import { isClusterDenial } from '../source/permissions.ts'
import { withSource } from '../source/source.ts'
import { propertiesOf, withEncryptedCredentials } from '../source/stored-credentials.ts'
import { accessLoop } from '../sync/upstreams.ts'
import { refuseSecondAclSource } from './acl-sources.ts'
import { findLink, invalid, linkOf } from './command.ts'
import type { Command } from './command.ts'
import { changedOptions, newLink, withSettings } from './link-settings.ts'

export async function createLink(command: Command): Promise<LinkResults['create']> {
  const link = await prepareLink(command)
  refuseSecondAclSource(command.ports, link)
  await storeNewLink(command, link)
  const runner = command.runnerOf(link.linkId)
  const problems = [await runner.sync('topics'), ...(await Promise.all([runner.sync('acls'), runner.sync('quotas')]))]
  void runner.sync('groups')
  return { topics: topicsOf(command.ports.image(), link).map(({ name }) => name), problems: problems.flat() }
}

/** Returns the existing link if an earlier runner has begun this command, or if a reversal is repeated. */
export async function prepareLink(command: Command): Promise<LinkRecord> {
  const wanted = newLink(command.request)
  const known = findLink(command)
  if (known === undefined) {
    // A reversal moves groups back before the controller checks the link.
    const error = checkNewLink(command.ports.image())
    if (error !== null) throw new BrokerError(error.errorCode, error.errorMessage)
    return tested(command, wanted)
  }
  if (known.linkId === wanted.linkId) return known
  if (wanted.isReversed && isSameScope(known, wanted) && known.isReversed && known.state !== 'ended') {
    const changed = changedOptions(known, command.request)
    if (changed.length === 0) return known
    throw invalid(
      `Link ${known.name} exists with other options (${changed.join(', ')}). Repeat those, or first run \`kavka link set\``,
    )
  }
  throw new BrokerError(
    ErrorCode.DUPLICATE_RESOURCE,
    `Link ${known.name} already exists. Use another name, \`kavka link set\` or \`kavka link delete\``,
  )
}

export async function storeNewLink(command: Command, link: LinkRecord): Promise<void> {
  if (findLink(command)?.linkId === link.linkId) return
  command.checkAwaited()
  await changeLink(command.ports, link.linkId, { kind: 'put', link: withEncryptedCredentials(command.ports, link) })
  command.changed(`cluster link ${link.name} created from ${propertiesOf(link)['bootstrap.servers']}`)
}

export async function setLink(command: Command): Promise<object> {
  const before = linkOf(command)
  const link = withSettings(before, command.request)
  const { properties, copiesAcls, copiesQuotas } = command.request
  if (!before.copiesAcls || !isSameScope(before, link)) refuseSecondAclSource(command.ports, link)
  return put(
    command,
    properties !== null || copiesAcls > 0 || copiesQuotas > 0 ? await tested(command, link) : link,
    'changed',
  )
}

/** The records from the pause must not arrive under the ACLs and the cleanup policy from before it. */
export async function resumeLink(command: Command): Promise<LinkResults['resume']> {
  const { linkId, state } = linkOf(command)
  const runner = command.runnerOf(linkId)
  const problems = state === 'paused' ? await Promise.all([runner.sync('topics'), runner.sync('acls')]) : []
  command.checkAwaited()
  await setState(command, 'active')
  return { problems: problems.flat() }
}

export async function setState(command: Command, state: 'active' | 'paused' | 'removed'): Promise<object> {
  const link = linkOf(command)
  if (link.state === 'ended' && state !== 'removed')
    throw invalid(`Link ${link.name} has ended, because all its topics were promoted or failed over`)
  const properties = state === 'removed' ? [] : link.properties
  return put(
    command,
    { ...link, state, properties },
    { active: 'resumed', paused: 'paused', removed: 'deleted' }[state],
  )
}

async function put({ ports, changed }: Command, link: LinkRecord, verb: string): Promise<object> {
  const stored = { ...withEncryptedCredentials(ports, link), version: link.version + 1 }
  await changeLink(ports, link.linkId, { kind: 'put', link: stored })
  changed(`cluster link ${link.name} ${verb}`)
  return {}
}

function isSameScope(one: LinkRecord, other: LinkRecord): boolean {
  return one.topicPattern === other.topicPattern && one.excludePattern === other.excludePattern
}

function tested({ ports }: Command, link: LinkRecord): Promise<LinkRecord> {
  return withSource(ports, link, async (source) => {
    await source.reach()
    // A fenced broker can list a link that has ended. Without fresh brokers, the link can still copy records.
    await attempt(() => source.reachFresh())
    if (link.copiesAcls && (await aclsOf(ports.local)) === null) {
      const acls = await attempt(() => aclsOf(source.client))
      const isDenied = !acls.ok && isClusterDenial(acls.error)
      if (!acls.ok && !isDenied) throw acls.error
      if (!acls.ok || (acls.value?.length ?? 0) > 0) throw invalid(NO_AUTHORIZER)
    }
    const loop = await accessLoop(ports, link, source.client)
    if (loop !== null) throw invalid(loop)
    return { ...link, sourceClusterId: source.client.cluster.clusterId ?? '' }
  })
}
