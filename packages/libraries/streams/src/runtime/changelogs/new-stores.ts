/** A store that is added to a running application lacks the input before the committed offsets. */
import { changelogTopicOf } from '../../operators/store-serdes.ts'
import { decodeCommitMetadata } from '../../task/commit-metadata.ts'
import { DataFlow } from '../../time/data-flow.ts'
import { fillableTablesOf, storesOf } from '../../topology/graph.ts'
import { TopologyError } from '../../types/errors.ts'
import type { Environment } from '../base/environment.ts'
import type { Lookups } from '../base/lookups.ts'
import { neededOffsetOf } from './needed-offsets.ts'

/** Runs before the join, because a store is new only until the coordinator creates its changelog. */
export async function checkForNewStores({ topology, settings }: Environment, lookups: Lookups): Promise<void> {
  const { applicationId } = topology
  const flow = new DataFlow(topology)
  const stores = storesOf(flow.nodes).filter(({ spec }) => !settings.emptyStores.has(spec.name))
  if (stores.length === 0) return
  // The offsets come first, because another instance can create the changelogs and commit meanwhile.
  const committed = await lookups.lastCommitted(null)
  // A reset or a seek commits no time.
  const processed = committed.filter(({ metadata }) => decodeCommitMetadata(metadata).partitionTime >= 0)
  const fillable = fillableTablesOf(flow.nodes)
  const inputs = new Map<string, { readonly store: string; readonly topic: string }>()
  for (const store of stores) {
    const { name } = store.spec
    const writer = flow.nodes.find((node) => node.stores?.includes(store))!
    // `ChangelogGuard` reports a deleted changelog.
    if (fillable.includes(writer) || neededOffsetOf(name, committed) !== undefined) continue
    const topic = flow
      .topicsOf(flow.ancestorsOf([writer]))
      .find((one) => processed.some((offset) => offset.topic === one))
    if (topic !== undefined) inputs.set(changelogTopicOf(applicationId, name), { store: name, topic })
  }
  const added = (await lookups.absent([...inputs.keys()])).map((changelog) => inputs.get(changelog)!)
  if (added.length === 0) return
  throw new TopologyError(
    `Store ${added[0]!.store} is new, but application ${applicationId} has already processed records of topic ` +
      `${added[0]!.topic}, which its results would lack. To recompute the results, stop all instances and run ` +
      `"kavka streams reset ${applicationId}", or use a new applicationId. To start with empty state, set the option ` +
      `emptyStores: ${JSON.stringify(added.map(({ store }) => store))}`,
  )
}
