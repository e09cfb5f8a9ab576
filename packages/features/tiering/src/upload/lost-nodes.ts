/** Removes a lost chunk or page from the manifest of a tier, so that readers skip its offsets. */
import { failure, success } from '@kavka/kernel'
import { tierOf } from '@kavka/controller'
import type { TierPartition } from '@kavka/controller'
import type { PartitionView } from '@kavka/replication'
import type { Outcome } from '../bucket/bucket.ts'
import { manifestName, newAttempt } from '../bucket/layout.ts'
import type { ReadPage } from '../manifest/manifest-search.ts'
import { isChunk, objectsOf } from '../manifest/manifest.ts'
import type { ManifestNode } from '../manifest/manifest.ts'
import type { StoredPartition } from '../manifest/stored-partition.ts'
import type { TieringContext } from '../tiering-context.ts'
import { commitChange } from './tier-commits.ts'
import { ManifestDraft } from '../manifest/manifest-draft.ts'
import { TierWriter, totalsOf } from './tier-writer.ts'

const COMMIT_TIMEOUT_MS = 30_000

export interface LostNode {
  readonly node: ManifestNode
  /** The chunk has lost only its producer snapshot, so it keeps its records. */
  readonly isSnapshot: boolean
}

/**
 * Call it on the leader. It competes with the leader's uploads for the next manifest version, and fails if it loses.
 * A repetition changes nothing.
 */
export async function dropLostNode(
  context: TieringContext,
  view: PartitionView,
  stored: StoredPartition,
  lost: LostNode,
): Outcome<void> {
  const { topicId, topicPartition, leaderEpoch } = view
  const stateOf = (): TierPartition | null =>
    tierOf(context.image(), topicId)?.partitions.get(topicPartition.partition) ?? null
  const state = stateOf()
  if (state === null) return success(undefined)
  const read = await stored.manifest(state)
  if (!read.ok) return read
  const obsolete: string[] = []
  const pruned = await without(read.value.nodes, lost, stored.readPage, obsolete)
  if (!pruned.ok) return pruned
  if (pruned.value === null) return success(undefined)
  const attempt = newAttempt(state.manifestVersion + 1, context.random, state)
  const draft = new ManifestDraft(pruned.value, attempt)
  const content = {
    nodes: draft.nodes,
    ancestors: read.value.ancestors,
    obsolete: [...read.value.obsolete, manifestName(state), ...obsolete],
  }
  const writer = new TierWriter({ clusterId: context.clusterId, view, stored, clock: context.calendar })
  const written = await writer.putManifest(draft, attempt, content, state.startOffset)
  if (!written.ok) return written
  const tier = {
    tierId: state.tierId,
    view,
    get state() {
      return stateOf()
    },
  }
  const change = { ...attempt, ...totalsOf(draft) }
  const isLeading = (): boolean =>
    view.role === 'leader' && view.leaderEpoch === leaderEpoch && context.stopped.count === 0
  const deadlineMs = context.scheduler.monotonicMs() + COMMIT_TIMEOUT_MS
  if (await commitChange(context, tier, change, { isLeading, deadlineMs })) return success(undefined)
  return failure({ kind: 'unavailable', message: `The manifest without ${lost.node.name} was not committed` })
}

/** Returns null if the nodes do not lead to the lost one. A page on the way is replaced by its content. */
async function without(
  nodes: readonly ManifestNode[],
  lost: LostNode,
  readPage: ReadPage,
  obsolete: string[],
): Outcome<ManifestNode[] | null> {
  const { name, startOffset } = lost.node
  const index = nodes.findIndex((one) => one.startOffset <= startOffset && startOffset < one.endOffset)
  const node = nodes[index]
  if (node === undefined) return success(null)
  if (node.name === name && lost.isSnapshot) {
    const hasSnapshot = isChunk(node) && node.producersCrc32c !== null
    return success(hasSnapshot ? nodes.with(index, { ...node, producersCrc32c: null }) : null)
  }
  if (node.name === name) {
    obsolete.push(...objectsOf(node))
    return success(nodes.toSpliced(index, 1))
  }
  if (node.height <= lost.node.height) return success(null)
  const page = await readPage(node.name)
  const content = page.ok ? await without(page.value.nodes, lost, readPage, obsolete) : page
  if (!content.ok || content.value === null) return content
  obsolete.push(node.name)
  return success(nodes.toSpliced(index, 1, ...content.value))
}
