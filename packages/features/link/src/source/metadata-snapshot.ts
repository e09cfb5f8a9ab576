/** One source broker's view of the metadata that a link copies. */
import { BrokerError } from '@kavka/client'
import { isFollowedSetting } from '@kavka/controller'
import { topicConfigKey } from '@kavka/kernel'
import { GROUP_METADATA_TOPIC, SHARE_GROUP_STATE_TOPIC } from '@kavka/protocol'
import type { LinkRecord } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { topicsOf } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { aclsOf, quotasOf } from './access-entries.ts'
import { configuredGroups, overridesOf } from './group-settings.ts'
import { scopeOf } from './link-scope.ts'
import { describeSettings } from './replica-settings.ts'
import type { Source } from './source.ts'
import { TOPIC_OVERRIDE } from './topic-settings.ts'

/** Maps each fact to the subject that a message names. */
export type Snapshot = ReadonlyMap<string, string>

export interface Selection {
  readonly ports: LinkPorts
  readonly link: LinkRecord
  /** Empty for all topics of the link. */
  readonly names: readonly string[]
}

export async function snapshotOf(source: Source, selection: Selection): Promise<Snapshot> {
  const { link } = selection
  const [ofTopics, acls, quotas, ofGroups] = await Promise.all([
    topicFacts(source, selection),
    link.copiesAcls ? aclsOf(source.client).catch(ignoreRejection) : null,
    link.copiesQuotas ? quotasOf(source.client).catch(ignoreRejection) : null,
    link.groupPattern === '' ? null : groupFacts(source, link).catch(ignoreRejection),
  ])
  const subjects = { ...ofTopics, ACLs: acls, quotas, 'group settings': ofGroups }
  return new Map(
    Object.entries(subjects).flatMap(([subject, facts]) =>
      (facts ?? []).map((fact) => [subject + JSON.stringify(fact), subject]),
    ),
  )
}

async function topicFacts(source: Source, { ports, link, names }: Selection) {
  const scope = scopeOf(link)
  const own = new Set([...names, ...topicsOf(ports.image(), link).map(({ name }) => name)])
  // A replaced group coordinator serves old offsets.
  const internal = link.groupPattern === '' ? [] : [GROUP_METADATA_TOPIC, SHARE_GROUP_STATE_TOPIC]
  const listed = await source.topics(names.length === 0 ? 'all' : [...names, ...internal])
  const topics = [...listed.values()].filter(({ name }) => own.has(name) || scope.topic(name))
  const described = await describeSettings(
    source.client,
    null,
    topics.map(({ name }) => name),
  )
  const led = [...topics, ...internal.flatMap((name) => listed.get(name) ?? [])]
  return {
    'topics or leaders': led.flatMap(({ name, topicId, partitions }) =>
      partitions.map(({ leaderId }, index) => [name, topicId, index, leaderId]),
    ),
    // Each broker has its own defaults, and the settings that it knows depend on its version.
    'topic settings': described.flatMap(({ resourceName, configs }) =>
      configs
        .filter(({ name, configSource }) => configSource === TOPIC_OVERRIDE && isCopied(name))
        .map(({ name, value }) => [resourceName, name, value]),
    ),
  }
}

function isCopied(setting: string): boolean {
  return topicConfigKey(setting) !== null && isFollowedSetting(setting)
}

async function groupFacts({ client }: Source, link: LinkRecord): Promise<unknown[]> {
  const scope = scopeOf(link)
  const groupIds = (await configuredGroups(client)).filter((groupId) => scope.group(groupId))
  const results = await attemptEach(groupIds, (groupId) => overridesOf(client, groupId))
  return results.flatMap(([groupId, result]) => {
    if (!result.ok) throw result.error
    return (result.value ?? []).filter(([, value]) => value !== null).map((override) => [groupId, override])
  })
}

/** The round that copies the subject reports a missing permission. */
function ignoreRejection(error: unknown): null {
  if (error instanceof BrokerError) return null
  throw error
}
