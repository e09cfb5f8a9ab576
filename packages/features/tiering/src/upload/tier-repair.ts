/**
 * Replaces the missing objects of a partition with new uploads from its leader's log. The new objects belong to the
 * next manifest version, so nothing is overwritten. Restore points that use the missing objects stay damaged.
 */
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import type { TierPartition } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import { isLost } from '../bucket/bucket.ts'
import type { TierError } from '../bucket/bucket.ts'
import { manifestName, newAttempt } from '../bucket/layout.ts'
import type { Attempt } from '../bucket/layout.ts'
import type { MissingObject } from '../check/missing-objects.ts'
import type { TierAudit } from '../check/tier-audit.ts'
import { ManifestDraft } from '../manifest/manifest-draft.ts'
import type { Replacement } from '../manifest/manifest-draft.ts'
import { isChunk } from '../manifest/manifest.ts'
import type { Chunk, ManifestContent } from '../manifest/manifest.ts'
import { readChunk } from './chunk-source.ts'
import type { LeaderPorts, StepError } from './leader-ports.ts'
import { totalsOf } from './tier-writer.ts'
import type { TierWriter } from './tier-writer.ts'

/** Each version saves the progress, and lets other partitions upload. */
const NODES_PER_VERSION_MAX = 16

export class TierRepair {
  readonly #ports: LeaderPorts
  readonly #audit: TierAudit
  readonly #writer: TierWriter
  /** The keys whose records the local log has failed to return. They must not hold up the other uploads. */
  readonly #unreadable = new Set<string>()

  constructor(ports: LeaderPorts, audit: TierAudit, writer: TierWriter) {
    this.#ports = ports
    this.#audit = audit
    this.#writer = writer
  }

  /** Describes the known losses for the operator, or returns null. */
  get loss(): TierError | null {
    const { missing } = this.#audit
    const [first] = missing
    if (first === undefined) return null
    const partition = topicPartitionName(this.#ports.view.topicPartition)
    const more = missing.length > 1 ? `, and ${missing.length - 1} more objects of that partition` : ''
    const message = `The bucket lacks ${first.key}, which offsets ${first.startOffset} to ${first.endOffset - 1} of partition ${partition} need${more}`
    return { kind: 'not-found', message }
  }

  retryUnreadable(): void {
    this.#unreadable.clear()
  }

  /** Returns true if it has committed a new version. `manifest` is null if the leader cannot read it. */
  async repair(tier: TierPartition, manifest: ManifestContent | null): Promise<Result<boolean, StepError>> {
    const { view, stored, random, logger, config, isInheriting, isLeading, commit } = this.#ports
    const { missing } = this.#audit
    if (missing.length === 0 || isInheriting() || config().remoteLogCopyDisable) return success(false)
    const attempt = newAttempt(tier.manifestVersion + 1, random, tier)
    const draft = new ManifestDraft(manifest?.nodes ?? [], attempt)
    const lostManifest = missing.find(({ node }) => node === null)
    if (manifest === null) {
      if (lostManifest === undefined || !this.#isLocal(lostManifest)) return success(false)
      const uploaded = await this.#upload(lostManifest, attempt)
      if (!uploaded.ok) return uploaded
      for (const chunk of uploaded.value) draft.add(chunk)
    }
    const replacements = await this.#replacementsOf(missing, attempt)
    if (!replacements.ok) return replacements
    if (lostManifest === undefined && replacements.value.length === 0) return success(false)
    const replaced = await draft.replace(replacements.value, stored.readPage)
    if (!replaced.ok && isLost(replaced.error)) this.#audit.request()
    if (!replaced.ok) return replaced
    const obsolete = [...(manifest?.obsolete ?? []), manifestName(tier), ...draft.obsolete]
    const content = { ancestors: [], ...manifest, nodes: draft.nodes, obsolete }
    const written = await this.#writer.putManifest(draft, attempt, content, tier.startOffset)
    if (!written.ok) return written
    if (!isLeading() || !(await commit({ ...attempt, ...totalsOf(draft) }))) return success(false)
    this.#audit.forget(new Set(replacements.value.map(({ node }) => node.name)))
    const partition = topicPartitionName(view.topicPartition)
    const objects = missing.length - this.#audit.missing.length
    logger.warn(
      { event: 'tier-repaired', partition, objects },
      `Replaced ${objects} missing objects of partition ${partition} from the local log. Find out what deletes objects under ${stored.prefix}, such as a lifecycle rule`,
    )
    return success(true)
  }

  async #replacementsOf(
    missing: readonly MissingObject[],
    attempt: Attempt,
  ): Promise<Result<Replacement[], StepError>> {
    const byName = new Map<string, Replacement>()
    const lackRecords = new Set(missing.filter(({ content }) => content !== 'producers').map(({ node }) => node?.name))
    for (const one of missing) {
      const { node } = one
      if (byName.size >= NODES_PER_VERSION_MAX) break
      if (node === null || byName.has(node.name)) continue
      if (this.#isLocal(one)) {
        const uploaded = await this.#upload(one, attempt)
        if (!uploaded.ok) return uploaded
        byName.set(node.name, { node, chunks: uploaded.value })
      } else if (
        isChunk(node) &&
        !lackRecords.has(node.name) &&
        node.endOffset <= this.#ports.view.log.logStartOffset
      ) {
        // The records need no producer snapshot. A replica that starts at its offset does without it in either case.
        byName.set(node.name, { node, chunks: [{ ...node, hasCheckpoint: false, producersCrc32c: null }] })
      }
    }
    return success([...byName.values()])
  }

  #isLocal({ key, startOffset, endOffset }: MissingObject): boolean {
    const { logStartOffset, lastStableOffset } = this.#ports.view.log
    return startOffset >= logStartOffset && endOffset <= lastStableOffset && !this.#unreadable.has(key)
  }

  /** The segments of this replica can end at other offsets than the lost chunks, which another leader uploaded. */
  async #upload(lost: MissingObject, attempt: Attempt): Promise<Result<Chunk[], StepError>> {
    const { view, uploads, clock, isLeading } = this.#ports
    const chunks: Chunk[] = []
    const unreadable = (reason: string): Result<never, StepError> => {
      this.#unreadable.add(lost.key)
      return failure({ kind: 'local', message: `Cannot upload the records of ${lost.key} again: ${reason}` })
    }
    for (let { startOffset } = lost; startOffset < lost.endOffset; startOffset = chunks.at(-1)!.endOffset) {
      const segmentEnd = view.log.tiering!.segments().find(({ baseOffset }) => baseOffset > startOffset)?.baseOffset
      const endOffset = Math.min(lost.endOffset, segmentEnd ?? Infinity)
      const options = { attempt, nowMs: clock.wallMs(), endsInSegment: endOffset !== segmentEnd }
      const read = await readChunk(view.log, { startOffset, endOffset }, options)
      if (!isLeading()) return unreadable('the partition has another leader')
      if (!read.ok) return unreadable(read.error)
      const { chunk, objects } = read.value
      if (chunk.endOffset > lost.endOffset) return unreadable(`a local batch extends beyond offset ${lost.endOffset}`)
      await uploads.throttle(chunk.sizeBytes)
      const written = await this.#writer.put(objects)
      if (!written.ok) return written
      chunks.push(chunk)
    }
    return success(chunks)
  }
}
