/** Copies the partitions of one link that this broker leads. */
import type { LinkProgress, LinkRecord, Uuid } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'
import { attempt } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import { Source } from '../source/source.ts'
import { CopyRate } from './copy-rate.ts'
import { EndPoll } from './end-poll.ts'
import { FullDisks } from './full-disks.ts'
import { LeaderAudit } from './leader-audit.ts'
import { LedPartition } from './led-partition.ts'
import { stopsForLocalLoss } from './local-loss.ts'
import { deleteBefore, hasSkippedUploads, hasUnstoredStart, storeStart } from './log-start.ts'
import { progressOf } from './partition-progress.ts'
import { PartitionUpdates } from './partition-updates.ts'
import { advanceRelease } from './release.ts'
import { findRoute } from './source-checks.ts'
import { SourceFetcher } from './source-fetcher.ts'

/** The connections for one version of the link's settings. */
interface Session {
  readonly version: number
  readonly source: Source
  readonly fetchers: Map<number, SourceFetcher>
  readonly audit: LeaderAudit
  readonly ends: EndPoll
  isRouting: boolean
}

export class LinkCopier {
  readonly #ports: LinkPorts
  readonly #updates: PartitionUpdates
  readonly #rate: CopyRate
  readonly #disks: FullDisks
  readonly #led = new Map<PartitionView, LedPartition>()
  #session: Session | null = null

  constructor(ports: LinkPorts, linkId: Uuid) {
    this.#ports = ports
    this.#updates = new PartitionUpdates(ports, linkId)
    this.#rate = new CopyRate(ports.scheduler)
    this.#disks = new FullDisks(ports)
  }

  /** `views` are the link's read-only partitions that this broker leads. */
  tick(link: LinkRecord, views: readonly PartitionView[]): void {
    for (const [view, led] of this.#led) if (!led.isLeading) this.#led.delete(view)
    for (const view of views) {
      if (this.#led.has(view)) continue
      this.#led.set(view, new LedPartition(this.#ports, view, this.#updates))
      this.#session?.audit.expedite()
    }
    this.#rate.throttle = link.throttle
    if (this.#session !== null && (this.#session.version !== link.version || views.length === 0)) this.disconnect()
    this.#disks.beginTick(this.#rate.totalBytes)
    const unrouted: LedPartition[] = []
    for (const led of this.#led.values()) {
      if (hasSkippedUploads(led)) led.run(() => deleteBefore(led, led.record.startOffset))
      else if (led.record.state === 'releasing') led.run(() => advanceRelease(led))
      else if (hasUnstoredStart(led)) led.run(() => storeStart(led, 0))
      if (stopsForLocalLoss(led) || !led.isCopying) continue
      this.#disks.check(led)
      if (led.route === null && led.isIdle) unrouted.push(led)
    }
    const stalled = [...this.#led.values()].filter(({ isStalled }) => isStalled)
    if (unrouted.length + stalled.length > 0) this.#session ??= this.#connect(link)
    const session = this.#session
    if (session === null) return
    session.audit.tick(this.#led.values())
    if (session.audit.hasRun) session.ends.tick(stalled)
    if (unrouted.length > 0 && session.audit.hasRun && !session.isRouting) void this.#route(session, unrouted)
  }

  progress(): Omit<LinkProgress, 'sync'> {
    const leading = [...this.#led.values()].filter(({ isLeading }) => isLeading)
    const isThrottled = ({ route }: LedPartition): boolean =>
      route !== null && this.#session?.fetchers.get(route.brokerId)?.isThrottled === true
    return {
      partitions: leading.map((led) => progressOf(led, isThrottled(led))),
      bytesPerSecond: this.#rate.perSecond,
      copiedBytes: this.#rate.totalBytes,
    }
  }

  disconnect(): void {
    for (const led of this.#led.values()) {
      led.reroute(null)
      led.report(null)
    }
    this.#session?.source.close()
    this.#session = null
  }

  #connect(link: LinkRecord): Session {
    const source = new Source(this.#ports, link, this.#ports.buffers)
    const audit = new LeaderAudit(this.#ports, source)
    const ends = new EndPoll(this.#ports, source)
    return { version: link.version, source, audit, ends, fetchers: new Map(), isRouting: false }
  }

  async #route(session: Session, unrouted: readonly LedPartition[]): Promise<void> {
    const { source, fetchers } = session
    session.isRouting = true
    const names = [...new Set(unrouted.map(({ topic }) => topic.name))]
    const found = await attempt(() => source.topics(names))
    session.isRouting = false
    if (session !== this.#session) return
    for (const led of unrouted.filter(({ isCopying }) => isCopying)) {
      if (!found.ok) {
        led.fail(found.error.message)
        continue
      }
      led.run(() => findRoute(led, found.value.get(led.topic.name)))
      if (led.route === null) continue
      const { brokerId } = led.route
      if (fetchers.get(brokerId)?.isDone !== false) {
        fetchers.set(brokerId, new SourceFetcher(this.#ports, source, this.#rate, this.#disks))
        void fetchers.get(brokerId)!.run(brokerId)
      }
      fetchers.get(brokerId)!.partitions.set(led, led.route)
    }
  }
}
