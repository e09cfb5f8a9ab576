/** The findings of `kavka cluster health` that do not affect its exit code. */
import { brokersByHost, ClientError, placementStatusIfKnown } from '@kavka/client'
import type { ActiveController, KafkaClient } from '@kavka/client'
import { PROCESS_ID_STEP } from '@kavka/kernel'
import { ConfigResourceType } from '@kavka/protocol'
import { titleOf } from '../placement/texts.ts'
import { faultToleranceWarnings, sharedHostWarnings } from './fault-tolerance.ts'

const CONFIGS_TIMEOUT_MS = 5_000

/** A failure to gather the facts yields no warnings, so that it cannot fail the health check. */
export async function healthWarnings(
  client: KafkaClient,
  brokers: readonly number[],
  controller: ActiveController,
): Promise<string[]> {
  try {
    return controller.kind === 'none' ? [] : await findWarnings(client, brokers, controller)
  } catch (error) {
    if (error instanceof ClientError) return []
    throw error
  }
}

async function findWarnings(
  client: KafkaClient,
  brokers: readonly number[],
  controller: ActiveController,
): Promise<string[]> {
  const voters = controller.kind === 'active' ? controller.voters : []
  if (new Set([...brokers, ...voters]).size < 2) return []
  const { topics: described } = await client.refresh('all')
  const names = described.map(({ name }) => name ?? '')
  const [minIsrs, status] = await Promise.all([minIsrsOf(client, names), placementStatusIfKnown(client)])
  const topics = described.map(({ name, partitions }) => ({
    name: name ?? '',
    replicas: partitions.reduce((least, { replicaNodes }) => Math.min(least, replicaNodes.length), Infinity),
    assignments: partitions.map(({ replicaNodes }) => replicaNodes),
    minIsr: minIsrs.get(name ?? '') ?? null,
  }))
  const { operation = null, progress = null, modes = [] } = status ?? {}
  // Only another host can take another replica, so each host counts as one broker.
  const hosts = brokers.some((id) => id >= PROCESS_ID_STEP) ? await brokersByHost(client) : []
  const firsts = brokers.map((id) => hosts.find((members) => members.includes(id))?.[0] ?? id)
  return [
    ...faultToleranceWarnings({ brokers: [...new Set(firsts)], voters, topics }),
    ...(hosts.length === 0 || operation?.state === 'running' ? [] : sharedHostWarnings(hosts, topics)),
    ...modes.filter(({ mode }) => mode === 'maintenance').map(({ broker }) => `Broker ${broker} is in maintenance.`),
    ...(operation !== null && progress?.stall
      ? [`The ${titleOf(operation)} is stalled: ${progress.stall.message}`]
      : []),
  ]
}

/** Leaves out the topics whose settings the user may not describe. */
async function minIsrsOf(client: KafkaClient, topics: readonly string[]): Promise<ReadonlyMap<string, number>> {
  const resources = topics.map((resourceName) => ({
    resourceType: ConfigResourceType.TOPIC,
    resourceName,
    configurationKeys: ['min.insync.replicas'],
  }))
  try {
    const { results } = await client.toAnyBroker('DescribeConfigs', { resources }, { timeoutMs: CONFIGS_TIMEOUT_MS })
    return new Map(
      results.flatMap(({ resourceName, configs }) => configs.map(({ value }) => [resourceName, Number(value)])),
    )
  } catch (error) {
    if (error instanceof ClientError) return new Map()
    throw error
  }
}
