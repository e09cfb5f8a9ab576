/** Describes and finalizes a rolling upgrade. */
import { ClientError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { FORMAT_LEVEL_FEATURE } from '@kavka/protocol'
import type { ClusterEvidence } from '@kavka/protocol'
import { diagnoseUpgrade } from '../diagnosis/cluster/upgrade-state.ts'
import type { UpgradeState } from '../diagnosis/cluster/upgrade-state.ts'
import { clusterEvidence, evidenceOfOthers } from './cluster-evidence.ts'

const UPGRADE = 1
const TIMEOUT_MS = 30_000

/** Rejects if no broker runs Kavka 0.5.0 or later, or if the user may not describe the cluster. */
export async function describeUpgrade(client: KafkaClient): Promise<UpgradeState> {
  const [first] = await Promise.all([clusterEvidence(client), client.refresh([])])
  const hasUpgrade = (evidence: ClusterEvidence | null): boolean => evidence?.upgrade !== undefined
  const found = hasUpgrade(first) ? first : (await evidenceOfOthers(client, first)).find(hasUpgrade)
  if (found) return diagnoseUpgrade(found)!
  throw new ClientError(
    'cannot describe the upgrade: it requires a running broker of Kavka 0.5.0 or later, and the Describe permission on the cluster',
  )
}

/** The controller rejects a level that a registered node does not support. */
export async function finalizeUpgrade(client: KafkaClient, level: number): Promise<void> {
  const featureUpdates = [{ feature: FORMAT_LEVEL_FEATURE, maxVersionLevel: level, upgradeType: UPGRADE }]
  await client.toController('UpdateFeatures', { timeoutMs: TIMEOUT_MS, featureUpdates })
}
