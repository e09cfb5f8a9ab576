/** Finds the deployed cluster that the options select, and connects to it. */
import { ComposeProject, ExternalCluster, HelmRelease } from '@kavka/chaos'
import type { ChaosOptions, DiscoveredDeployment } from '@kavka/chaos'
import { clientPropertiesOf } from '../../session/client-properties.ts'
import { asUsageError } from '../../session/failures.ts'
import { reach } from '../../session/reach.ts'
import { RETRY_NOTICES } from '../../session/retry-notices.ts'
import { clientOf } from '../../session/session.ts'
import type { ClusterTestOptions } from './cluster-options.ts'
import { outageWarnings } from './plan-text.ts'

export async function findDeployment(
  { kubernetes, compose, namespace, context, brokers }: ClusterTestOptions,
  nemeses: ChaosOptions['nemeses'],
): Promise<DiscoveredDeployment | null> {
  if (compose !== undefined) return ComposeProject.find(compose, process.env['COMPOSE_PROJECT_NAME'])
  if (kubernetes === undefined) return null
  const sendsSignals = nemeses !== 'watch' && nemeses.some(({ name }) => name === 'kill' || name === 'pause')
  return HelmRelease.find(kubernetes, { namespace, context, sendsSignals, isReachable: brokers !== undefined })
}

/** The addresses of a deployment take precedence over those of a profile, which may belong to another cluster. */
export async function connectDeployed(
  options: ClusterTestOptions,
  deployment: DiscoveredDeployment | null,
): Promise<{ cluster: ExternalCluster; warnings: string[] }> {
  const brokers = options.brokers ?? deployment?.bootstrapServers()
  const properties = clientPropertiesOf(brokers === undefined ? options : { ...options, brokers })
  const connect = deployment?.connect
  const client = clientOf(properties, { ...RETRY_NOTICES, ...(connect && { connect }) })
  try {
    await reach(client, properties)
    const warnings = await outageWarnings(client)
    return { cluster: await ExternalCluster.connect(properties, deployment ?? options), warnings }
  } catch (error) {
    throw asUsageError(error)
  } finally {
    client.close()
  }
}
