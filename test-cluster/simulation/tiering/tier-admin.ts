/** An admin client that enables tiered storage on existing topics, stops and resumes their uploads, and disables it. */
import { ApiKey, ConfigResourceType } from '@kavka/protocol'
import { ask } from '../clients/ask.ts'
import type { Client } from '../clients/client.ts'
import type { TierLoad } from './tier-load.ts'

const TIMEOUT_MS = 3_000
const PAUSE_MS_MAX = 3_000
const ENABLE = { 'remote.storage.enable': 'true', 'remote.log.copy.disable': 'false' }
const STOP_UPLOADS = { 'remote.log.copy.disable': 'true' }
const DISABLE = { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' }

/** Runs until the faults end. */
export async function runTierAdmin(client: Client, load: TierLoad, topics: readonly string[]): Promise<void> {
  const { cluster, random } = client
  // The operator's ledger has no way to tell which records the end of a tier takes.
  const mayDisable = cluster.swarm.operator === null
  const changes = load.changesSettings ? [ENABLE, ENABLE, STOP_UPLOADS, mayDisable ? DISABLE : ENABLE] : []
  for (;;) {
    await client.process.sleep(PAUSE_MS_MAX * random.unit())
    if (cluster.isHealing) return
    const { image } = cluster.bucket
    const existing = topics.filter((name) => image.topics.byName.has(name))
    const untiered = existing.filter((name) => image.configs.get(`2:${name}`)?.get('remote.storage.enable') !== 'true')
    const candidates = untiered.length > 0 && random.below(4) > 0 ? untiered : existing
    const resourceName = candidates[random.below(Math.max(1, candidates.length))]
    if (resourceName === undefined) continue
    const change = untiered.includes(resourceName) ? ENABLE : changes[random.below(Math.max(1, changes.length))]
    if (change === undefined) continue
    cluster.world.note(`${resourceName} gets ${JSON.stringify(change)}`)
    const configs = Object.entries(change).map(([name, value]) => ({ name, configOperation: 0, value }))
    const body = { resources: [{ resourceType: ConfigResourceType.TOPIC, resourceName, configs }] }
    await ask(client, client.anyNode(), { apiKey: ApiKey.IncrementalAlterConfigs, apiVersion: 1, body }, TIMEOUT_MS)
  }
}
