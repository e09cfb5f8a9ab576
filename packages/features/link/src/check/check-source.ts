/** `kavka link check`: tries each request that a link sends, from a broker and with the link's credentials. */
import { BrokerError, describeConfigs } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { Result } from '@kavka/kernel'
import { HIDDEN_GROUPS, hiddenTopicFindings, listed, unselectedGroupFindings } from '@kavka/operations'
import { ConfigResourceType, GROUP_METADATA_TOPIC, linkFinding, topicPartitionName } from '@kavka/protocol'
import type { LinkCheck, LinkFinding, LinkRecord } from '@kavka/protocol'
import { attempt, attemptEach } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import { aclsOf, NO_AUTHORIZER, quotasOf, sourceUsersOf } from '../source/access-entries.ts'
import { hasOfflineCoordinator, OFFLINE_COORDINATOR, unloadedCoordinators } from '../source/coordinators.ts'
import { foreignSchemas } from '../source/foreign-schemas.ts'
import { groupsOf, offsetsOf } from '../source/group-offsets.ts'
import { hiddenNames, topicAclsOf } from '../source/hidden-names.ts'
import { scopeOf } from '../source/link-scope.ts'
import { mayDescribeCluster, mayDescribeOffsetsTopic } from '../source/permissions.ts'
import { withSource } from '../source/source.ts'
import type { Source } from '../source/source.ts'
import { CONFIGS_DENIED, surveyTopics } from '../source/topic-survey.ts'
import { isUnsupported, SHARE_GROUPS_DISABLED } from '../sync/local-offsets.ts'
import { UserSync } from '../sync/sync-users.ts'
import { accessLoop } from '../sync/upstreams.ts'
import { brokerLimitFindings } from './broker-limits.ts'
import { diskFinding, partitionSizes } from './disk-usage.ts'
import { existingCopyFinding } from './existing-copy.ts'
import { mergedAccessFindings } from './merged-access.ts'
import { aclFindings } from './acl-findings.ts'
import { startsInOldFormat } from './old-formats.ts'
import { quotaFindings } from './quota-findings.ts'
import { schemaFinding, topicFindings } from './topic-findings.ts'
import type { CheckedTopic } from './topic-findings.ts'
import { unselectedGroups } from './unselected-groups.ts'
import { userFindings } from './user-findings.ts'
import { writeLockFindings } from '../source/write-lock.ts'

type Outcome = Result<unknown, Error>

const READ_DENIED = "The link's principal lacks Read on the topic in the source"
const NO_TOPICS = linkFinding(
  'copy-failed',
  'topics',
  "No topic matches. --topics is a regular expression for whole names, such as 'orders|pay.*'. The source also hides the topics that the link's principal may not describe",
)

export function checkSource(ports: LinkPorts, link: LinkRecord): Promise<LinkCheck> {
  return withSource(ports, link, async (source) => {
    const { client } = source
    await source.reach()
    const fresh = await attempt(() => source.reachFresh())
    for (const [{ nodeId }, result] of await attemptEach(client.cluster.brokers, (broker) =>
      client.connectTo(broker.nodeId),
    ))
      if (!result.ok)
        throw new Error(
          `Broker ${ports.nodeId} failed to reach the advertised address of source broker ${nodeId}: ${result.error.message}`,
        )
    if (!fresh.ok) throw fresh.error
    const hidden = await hiddenNames(link, source, await topicAclsOf(source))
    const [{ topics, reads }, groups, access] = await Promise.all([
      checkTopics(ports, link, source),
      checkGroups(ports, link, client),
      checkAccess(ports, link, source),
    ])
    const copied = topics.filter(({ obstacle }) => obstacle === null)
    const unselected = await attempt(() =>
      unselectedGroups(
        link,
        client,
        copied.map(({ name }) => name),
      ),
    )
    const isTiered = link.configs.some(({ name }) => name === 'remote.storage.enable')
    return {
      sourceClusterId: client.cluster.clusterId ?? '',
      sourceBrokers: client.cluster.brokers.length,
      topics: topics.map(({ name, partitions, sizeBytes, obstacle }) => ({
        name,
        partitions: partitions.length,
        sizeBytes,
        obstacle,
      })),
      groups: groups.count,
      ...access.counts,
      permissions: [
        { operation: 'Read', resource: 'topics', purpose: 'records and producers', isGranted: isGranted(reads) },
        {
          operation: 'DescribeConfigs',
          resource: 'topics',
          purpose: 'topic settings',
          isGranted: topics.length === 0 ? null : topics.every(({ errors }) => !errors.includes(CONFIGS_DENIED)),
        },
        ...groups.permissions,
        ...access.permissions,
      ],
      findings: [
        ...(topics.length === 0 ? [NO_TOPICS] : topicFindings(topics, ports.image().brokers.size)),
        ...hiddenTopicFindings(hidden, (all) => all.join(', ')),
        ...groups.findings,
        ...unselectedGroupFindings(unselected.ok ? unselected.value.groups.map(({ groupId }) => groupId) : []),
        ...(await brokerLimitFindings(ports, client)),
        ...access.findings,
        ...(await mergedAccessFindings(ports, link, client, copied)),
        await diskFinding(ports.local, copied, isTiered),
        schemaFinding(
          topics,
          ports.config(),
          foreignSchemas(ports, { ...link, sourceClusterId: client.cluster.clusterId ?? '' }),
        ),
      ],
    }
  })
}

async function checkTopics(
  ports: LinkPorts,
  link: LinkRecord,
  source: Source,
): Promise<{ topics: CheckedTopic[]; reads: Outcome[] }> {
  const sizes = await attempt(() => partitionSizes(source.client))
  const reads = await attemptEach(await surveyTopics(ports, link, source), (topic) =>
    startsInOldFormat(source.client, topic),
  )
  const image = ports.image()
  // The survey reports a name conflict in place of a denied DescribeConfigs.
  const described = new Map(
    await attemptEach(
      reads.map(([{ name }]) => name).filter((name) => image.topics.byName.has(name)),
      (name) => describeConfigs(source.client, { type: ConfigResourceType.TOPIC, name }),
    ),
  )
  const topics = reads.map(([topic, read]) => {
    const sizeBytes = topic.partitions.reduce(
      (sum, _, partition) =>
        sum + ((sizes.ok ? sizes.value.get(topicPartitionName({ topic: topic.name, partition })) : null) ?? NaN),
      0,
    )
    const existingCopy = existingCopyFinding(image, source.client.cluster.clusterId, topic)
    const configs = described.get(topic.name)
    const errors = [
      ...(existingCopy === null && topic.obstacle !== null ? [topic.obstacle] : []),
      ...(configs !== undefined && isGranted([configs]) === false ? [CONFIGS_DENIED] : []),
      ...(read.ok
        ? []
        : [isGranted([read]) === false ? READ_DENIED : `Failed to read the records: ${read.error.message}`]),
    ]
    return {
      ...topic,
      existingCopy,
      errors,
      obstacle: errors[0] ?? existingCopy?.message ?? null,
      hasOldFormat: read.ok && read.value,
      sizeBytes: Number.isNaN(sizeBytes) ? null : sizeBytes,
    }
  })
  return { topics, reads: reads.map(([, read]) => read) }
}

async function checkGroups(ports: LinkPorts, link: LinkRecord, client: KafkaClient) {
  if (link.groupPattern === '') return { count: 0, permissions: [], findings: [] }
  const scope = scopeOf(link)
  const all = await attempt(() => groupsOf(client))
  const reads = await attemptEach(all.ok ? all.value.filter(({ groupId }) => scope.group(groupId)) : [], (group) =>
    offsetsOf(client, group, false),
  )
  const isPartial = (await mayDescribeCluster(client)) === false
  const seesCoordinators = await mayDescribeOffsetsTopic(client)
  const warnings = [
    ...(isPartial || seesCoordinators === false ? [HIDDEN_GROUPS] : []),
    ...((await hasOfflineCoordinator(client)) ? [OFFLINE_COORDINATOR] : []),
    ...(await unloadedCoordinators(client)),
    ...(reads.some(([group]) => isUnsupported(ports, group))
      ? [`Some groups cannot be copied: ${SHARE_GROUPS_DISABLED}`]
      : []),
  ]
  const failed = reads.filter(([, { ok }]) => !ok)
  return {
    count: all.ok
      ? reads.filter(([, read]) => read.ok && read.value.some(({ topic }) => scope.topic(topic))).length
      : null,
    permissions: [
      {
        operation: 'Describe',
        resource: 'groups',
        purpose: 'committed offsets',
        isGranted: isPartial && failed.length === 0 ? null : isGranted(reads.map(([, read]) => read)),
      },
      {
        operation: 'Describe',
        resource: GROUP_METADATA_TOPIC,
        purpose: 'offline coordinators',
        isGranted: seesCoordinators,
      },
    ],
    findings: [
      ...warnings.map((message): LinkFinding => linkFinding('not-checked', 'groups', message)),
      ...errorOf('groups', 'the list of groups', 'Describe on the cluster', all),
      ...failed
        .slice(0, 1)
        .flatMap(([, read]) =>
          errorOf(
            'groups',
            `the offsets of ${listed(failed.map(([{ groupId }]) => groupId))}`,
            'Describe on the groups',
            read,
          ),
        ),
    ],
  }
}

async function checkAccess(ports: LinkPorts, link: LinkRecord, source: Source) {
  const { client } = source
  const { copiesAcls, copiesQuotas } = link
  const [acls, quotas, users] = await Promise.all([
    attempt(() => aclsOf(client)),
    attempt(() => quotasOf(client)),
    attempt(() => sourceUsersOf(ports, client)),
  ])
  const counts = {
    acls: copiesAcls ? (acls.ok ? (acls.value?.length ?? 0) : null) : 0,
    quotas: copiesQuotas ? (quotas.ok ? (quotas.value?.length ?? null) : null) : 0,
    missingUsers: users.ok ? (users.value?.missing ?? null) : null,
  }
  const findings = [
    ...(copiesAcls ? errorOf('acls', 'the ACLs', 'Describe on the cluster', acls) : []),
    ...(copiesAcls && acls.ok ? aclFindings(acls.value ?? []) : []),
    ...(acls.ok ? writeLockFindings(acls.value ?? []) : []),
    ...(copiesQuotas ? errorOf('quotas', 'the quotas', 'DescribeConfigs on the cluster', quotas) : []),
    ...(quotas.ok ? quotaFindings(quotas.value ?? [], client) : []),
  ]
  const add = (code: LinkFinding['code'], subject: LinkFinding['subject'], message: string): void =>
    void findings.push(linkFinding(code, subject, message))
  if (counts.acls !== 0 && (await aclsOf(ports.local)) === null) add('copy-failed', 'acls', NO_AUTHORIZER)
  else if (counts.acls !== 0)
    add(
      'info',
      'acls',
      'Broker settings are not copied. Compare super.users, allow.everyone.if.no.acl.found and ssl.principal.mapping.rules yourself',
    )
  if (quotas.ok && counts.quotas === null)
    add('not-checked', 'quotas', 'The source cannot list quotas (Kafka before 2.6). Create them with `kavka quota set`')
  const loop = await accessLoop(ports, link, client)
  if (loop !== null) add('copy-failed', 'acls', loop)
  const keys = await new UserSync(ports, link).readSource(source)
  findings.push(...userFindings(users.ok ? users.value : null, keys.ok ? null : keys.error))
  const permissions = [
    {
      operation: 'Describe',
      resource: 'cluster',
      purpose: 'the list of groups, ACLs, users and sizes',
      isGranted: isGranted([acls]),
    },
    ...(copiesQuotas
      ? [{ operation: 'DescribeConfigs', resource: 'cluster', purpose: 'quotas', isGranted: isGranted([quotas]) }]
      : []),
  ]
  return { counts, findings, permissions }
}

function isGranted(outcomes: readonly Outcome[]): boolean | null {
  if (
    outcomes.some(
      (one) => !one.ok && one.error instanceof BrokerError && one.error.errorName.endsWith('AUTHORIZATION_FAILED'),
    )
  )
    return false
  return outcomes.length > 0 && outcomes.every(({ ok }) => ok) ? true : null
}

function errorOf(subject: LinkFinding['subject'], what: string, permission: string, outcome: Outcome): LinkFinding[] {
  if (outcome.ok) return []
  // Kafka's own message prints its whole request object.
  const alternative = subject === 'groups' ? 'select other groups with --groups' : `use --no-${subject}`
  const cause =
    isGranted([outcome]) === false
      ? `the source denied the request. Grant the link's principal ${permission}, or ${alternative}`
      : outcome.error.message
  return [linkFinding('copy-failed', subject, `Failed to read ${what}: ${cause}`)]
}
