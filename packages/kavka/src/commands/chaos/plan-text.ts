/** Describes a chaos test before it changes anything. */
import type { ChaosCluster, ChaosOptions, DiscoveredDeployment, RunLimits } from '@kavka/chaos'
import { describeQuorum, describeTopicSetting, nullIfFailed } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { formatDuration } from '@kavka/kernel'
import { counted, listed, numbered } from '@kavka/operations'
import { NODE_ACTIONS } from './cluster-options.ts'
import type { ClusterTestOptions } from './cluster-options.ts'

export function planText(run: ChaosOptions & RunLimits, { nodes, isManaged, clientProperties }: ChaosCluster): string {
  const { nemeses, durationMs, seed, topic, partitions, replicationFactor, gapMsMax, recoveryMsMax } = run
  const settings = Object.entries(run.topicConfigs ?? {}).map(([key, value]) => `, ${key}=${value}`)
  const pause = Number.isFinite(gapMsMax)
    ? `writes may pause for ${formatDuration(gapMsMax)}`
    : 'pauses are only reported'
  return [
    line(
      'Cluster',
      `${isManaged ? 'temporary ' : ''}${numbered(
        'node',
        nodes.map(({ nodeId }) => nodeId),
      )} at ${clientProperties['bootstrap.servers']}`,
    ),
    line('Creates', `topics and groups ${topic}*, which are removed at the end`),
    line('Topic', `${counted(partitions, 'partition')}, replication factor ${replicationFactor}${settings.join('')}`),
    line(
      'Faults',
      nemeses === 'watch'
        ? `none; watches for up to ${formatDuration(durationMs)}`
        : `${nemeses.map(({ name }) => name).join(', ')}; one at a time for ${formatDuration(durationMs)} (--seed ${seed})`,
    ),
    line(
      'Limits',
      nemeses === 'watch' ? pause : `${pause}; the test stops if recovery takes over ${formatDuration(recoveryMsMax)}`,
    ),
  ].join('\n')
}

export function deploymentLines(deployment: DiscoveredDeployment | null): string[] {
  if (deployment === null) return []
  return [line('Target', `${deployment.description}${deployment.connect ? ', through kubectl port-forward' : ''}`)]
}

export function commandLines(options: ClusterTestOptions): string[] {
  return NODE_ACTIONS.filter((action) => options[`${action}Command`]).map((action) =>
    line(`To ${action}`, options[`${action}Command`]!),
  )
}

/** Describes the outages that the loss of one node causes. */
export async function outageWarnings(client: KafkaClient): Promise<string[]> {
  return [...(await topicWarnings(client)), ...(await quorumWarnings(client))]
}

async function quorumWarnings(client: KafkaClient): Promise<string[]> {
  // A cluster with ZooKeeper has no quorum, and the health check reports other failures.
  const voters = (await describeQuorum(client).catch(nullIfFailed))?.voters ?? []
  if (voters.length >= 3 || voters.every(({ id }) => client.cluster.broker(id) === null)) return []
  return [line('Warning', `a quorum of ${counted(voters.length, 'controller')} cannot elect leaders while one is down`)]
}

async function topicWarnings(client: KafkaClient): Promise<string[]> {
  const { topics } = await client.refresh('all')
  if (topics.length === 0) return []
  const inSyncMin = await describeTopicSetting(
    client,
    topics.map(({ name }) => name!),
    'min.insync.replicas',
  )
  const fragile = topics.filter(({ name, partitions }) =>
    partitions.some(({ replicaNodes }) => replicaNodes.length <= Number(inSyncMin.get(name!) ?? 1)),
  )
  if (fragile.length === 0) return []
  return [
    line(
      'Warning',
      `${counted(fragile.length, 'topic')} will reject writes while a replica is down: ${listed(fragile.map(({ name }) => name!))}`,
    ),
  ]
}

function line(label: string, text: string): string {
  return `${label}:`.padEnd(11) + text
}
