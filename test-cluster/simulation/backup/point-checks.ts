/** B9 and B14: the objects of one cluster's restore points, from their publication to their expiry. */
import type { BackupState } from '@kavka/controller'
import type { Cluster } from '../cluster.ts'
import { contentOf } from '../tiering/stored-tier.ts'
import { BACKUPS, readPoint, SUMMARIES } from './stored-point.ts'
import type { MayLoseMarkers, StoredPoint, Summary } from './stored-point.ts'

export class PointChecks {
  readonly #cluster: Cluster
  readonly #mayLoseMarkers: MayLoseMarkers
  /** By the key of the summary. */
  readonly #published = new Map<string, StoredPoint>()
  readonly #withdrawn = new Set<string>()
  readonly #used = new Set<string>()
  /** The objects that arrived after their sequence number was decided. The expiry may not find them. */
  readonly #late = new Set<string>()
  onPublished: (point: StoredPoint) => void = () => {}

  constructor(cluster: Cluster, mayLoseMarkers: MayLoseMarkers = () => false) {
    this.#mayLoseMarkers = mayLoseMarkers
    this.#cluster = cluster
    cluster.world.bucketWatchers.push((operation, key) =>
      queueMicrotask(() => (operation === 'put' ? this.#put(key) : this.#deleted(key))),
    )
  }

  /** Oldest first. */
  get published(): StoredPoint[] {
    return [...this.#published.values()].toSorted((a, b) => a.sequence - b.sequence)
  }

  get backup(): BackupState | null {
    return this.#cluster.bucket.image.backup.current
  }

  /** Returns an object of an expired point that should have been deleted. */
  leftover(hasStaleListings: boolean): string | undefined {
    const { backup, published } = this
    return this.#cluster.world.bucket.keys(BACKUPS).find((key) => {
      if (!key.includes(backup!.backupId) || !(sequenceOf(key) < backup!.firstSequence)) return false
      if (key.startsWith(SUMMARIES)) return true
      const mayBeOrphan = !this.#used.has(key) && (hasStaleListings || this.#late.has(key))
      return !mayBeOrphan && published.every(({ keys }) => !keys.has(key))
    })
  }

  #put(key: string): void {
    const { world, clusterId } = this.#cluster
    if (!key.startsWith(BACKUPS)) return
    if (sequenceOf(key) < (this.backup?.nextSequence ?? 0)) this.#late.add(key)
    if (!key.startsWith(SUMMARIES) || this.#published.has(key) || this.#withdrawn.has(key)) return
    const summary = contentOf<Summary>(world.bucket, key)!
    // A delayed request can publish a point whose expiry has begun. `leftover` checks that its summary goes again.
    const isOvertaken = this.published.some(
      (one) => one.backupId === summary.backupId && one.sequence > summary.sequence,
    )
    if (summary.clusterId !== clusterId || isOvertaken) return
    world.note(`restore point ${summary.sequence} is published`)
    world.probes.hit('restore point published')
    if (this.backup?.points.get(summary.sequence - 1)?.isComplete === false)
      world.probes.hit('incomplete point continued')
    this.onPublished(this.#read(key, summary))
  }

  #deleted(key: string): void {
    if (this.#published.delete(key)) {
      this.#withdrawn.add(key)
      const { world, swarm } = this.#cluster
      world.probes.hit('restore point expired')
      // Only scripted scenarios disable the backup.
      if (swarm.backup !== null) world.judge('B9 PointHasItsObjects', this.#published.size > 0, { lastPoint: key })
    }
    // An object of a restored tier may have been copied since the last read.
    for (const [summaryKey, point] of this.#published) if (point.keys.has(key)) this.#read(summaryKey, point)
  }

  #read(summaryKey: string, summary: Summary): StoredPoint {
    const { world, bucket } = this.#cluster
    const point = readPoint(world.bucket, summary, this.#mayLoseMarkers)
    this.#published.set(summaryKey, point)
    for (const key of point.keys) this.#used.add(key)
    const missing = [...point.keys].find(
      (key) => world.bucket.peek(key) === undefined && !world.bucket.removed.has(key),
    )
    if (!bucket.isRewound)
      world.judge('B9 PointHasItsObjects', missing === undefined, { point: point.sequence, missing })
    return point
  }
}

function sequenceOf(key: string): number {
  return Number(/\/(\d{12})-/.exec(key)?.[1])
}
