/** Writes the objects of a partition's leader. None of them counts before the controller commits their manifest. */
import { success } from '@kavka/kernel'
import type { Clock } from '@kavka/kernel'
import type { PartitionView } from '@kavka/replication'
import type { Outcome } from '../bucket/bucket.ts'
import { encodeChecked } from '../bucket/checked-json.ts'
import { LAYOUT_VERSION, manifestName } from '../bucket/layout.ts'
import type { Attempt } from '../bucket/layout.ts'
import type { ManifestDraft } from '../manifest/manifest-draft.ts'
import { maxTimestampOf, sizeOf } from '../manifest/manifest.ts'
import type { ManifestContent, ManifestOrigin } from '../manifest/manifest.ts'
import type { StoredPartition } from '../manifest/stored-partition.ts'
import type { TierChange } from './tier-commits.ts'

interface TierWriterDependencies {
  readonly clusterId: string
  readonly view: PartitionView
  readonly stored: StoredPartition
  readonly clock: Clock
}

export class TierWriter {
  /** An earlier leader or a failed step may have written objects for the next version. */
  isContested = true
  readonly #dependencies: TierWriterDependencies

  constructor(dependencies: TierWriterDependencies) {
    this.#dependencies = dependencies
  }

  putManifest(draft: ManifestDraft, attempt: Attempt, content: ManifestContent, logStartOffset: number): Outcome<void> {
    const { clusterId, view, clock } = this.#dependencies
    const origin: ManifestOrigin = {
      layout: LAYOUT_VERSION,
      clusterId,
      ...view.topicPartition,
      topicId: view.topicId,
      leaderEpoch: view.leaderEpoch,
      logStartOffset,
      writtenAtMs: Math.floor(clock.wallMs()),
    }
    const documents = [...draft.pages, [manifestName(attempt), { ...origin, ...content }] as const]
    return this.put(new Map(documents.map(([name, document]) => [name, [encodeChecked(document)]])))
  }

  async put(objects: ReadonlyMap<string, readonly Buffer[]>): Outcome<void> {
    const { bucket, prefix } = this.#dependencies.stored
    this.isContested = true
    const results = await Promise.all(Array.from(objects, ([name, parts]) => bucket.put(prefix + name, parts)))
    return results.find(({ ok }) => !ok) ?? success(undefined)
  }
}

export function totalsOf({ nodes }: ManifestDraft): TierChange {
  return { sizeBytes: sizeOf(nodes), maxTimestampMs: maxTimestampOf(nodes) }
}
