/** The cluster links on one broker. Without a link, only `ReleasedStarts` can have a timer. */
import { isReadOnlyCopy, runnerOf } from '@kavka/controller'
import type { TimerHandle } from '@kavka/kernel'
import { ZERO_UUID } from '@kavka/protocol'
import type {
  LinkLateWrite,
  LinkOrigin,
  LinkProgress,
  LinkRecord,
  LinkStatus,
  LinkUpstream,
  Uuid,
} from '@kavka/protocol'
import { LinkCommands } from './commands/link-commands.ts'
import { LinkCopier } from './copy/link-copier.ts'
import { ReleasedStarts } from './copy/released-starts.ts'
import { CredentialRotation } from './credential-rotation.ts'
import type { LinkPorts } from './link-ports.ts'
import type { LinkScope } from './source/link-scope.ts'
import { clusterProgress } from './status/cluster-progress.ts'
import { compactionGaps } from './status/compaction-gaps.ts'
import { storedLateWrites } from './runner/late-writes.ts'
import { linkOrigins, linkStatus } from './status/link-status.ts'
import { LinkRunner } from './runner/link-runner.ts'
import { localUpstreams } from './sync/upstreams.ts'

const TICK_MS = 100
/** The runner of an ended link only watches for late writes. */
const WATCH_TICK_MS = 1_000

export class Links {
  readonly commands: LinkCommands
  readonly #ports: LinkPorts
  readonly #copiers = new Map<Uuid, LinkCopier>()
  readonly #runners = new Map<Uuid, LinkRunner>()
  #timer: TimerHandle | null = null
  #watchTimer: TimerHandle | null = null

  constructor(ports: LinkPorts) {
    this.#ports = {
      ...ports,
      askProgress: async (brokerId, linkId) =>
        brokerId === ports.nodeId ? this.progress(linkId) : ports.askProgress(brokerId, linkId),
    }
    this.commands = new LinkCommands(this.#ports, (linkId) => {
      this.#tick()
      return this.#runners.get(linkId) ?? null
    })
    const starts = new ReleasedStarts(ports)
    const credentials = new CredentialRotation(ports)
    starts.schedule()
    credentials.check()
    ports.changes.subscribe(() => {
      starts.schedule()
      credentials.check()
      if (this.#timer === null || ports.stopped.count > 0) this.#tick()
    })
    this.#tick()
  }

  /** This broker's part of a link's status. */
  progress(linkId: Uuid): LinkProgress {
    const copied = this.#copiers.get(linkId)?.progress() ?? { partitions: [], bytesPerSecond: 0, copiedBytes: 0 }
    const gaps = linkId === ZERO_UUID && { compactionGaps: compactionGaps(this.#ports) }
    return { ...copied, ...gaps, sync: this.#runners.get(linkId)?.report ?? null }
  }

  async status(link: LinkRecord, visible: LinkScope): Promise<LinkStatus> {
    const progress = await clusterProgress(this.#ports, link.linkId)
    return linkStatus(this.#ports.image(), link, progress, visible)
  }

  lateWrites(): (LinkLateWrite & { readonly link: string })[] {
    return [...this.#ports.image().links.byId.values()].flatMap((link) =>
      storedLateWrites(this.#ports, link).map((one) => ({ ...one, link: link.name })),
    )
  }

  origins(visible: LinkScope): LinkOrigin[] {
    return linkOrigins(this.#ports.image(), visible)
  }

  upstreams(visible: LinkScope): LinkUpstream[] {
    return localUpstreams(this.#ports, visible)
  }

  #tick(): void {
    const ports = this.#ports
    this.#timer?.cancel()
    this.#watchTimer?.cancel()
    this.#timer = null
    if (ports.stopped.count > 0) return ports.local.close()
    const { byId, topics } = ports.image().links
    const isRunner = runnerOf(ports.image()) === ports.nodeId
    for (const [linkId, runner] of this.#runners)
      if ((!isRunner || runner.isOutdated) && this.#runners.delete(linkId)) runner.close()
    for (const [linkId, copier] of this.#copiers)
      if (!byId.has(linkId) && this.#copiers.delete(linkId)) copier.disconnect()
    if (byId.size === 0) return
    const led = [...ports.replicas.partitions()].filter(
      ({ role, lineage }) => role === 'leader' && lineage.access === 'read-only',
    )
    const byLink = Map.groupBy(led, ({ topicId }) => topics.get(topicId)?.linkId)
    for (const [linkId, link] of byId) {
      this.#copiers
        .getOrInsertComputed(linkId, () => new LinkCopier(ports, linkId))
        .tick(link, byLink.get(linkId) ?? [])
      if (isRunner && !this.#runners.has(linkId)) this.#runners.set(linkId, new LinkRunner(ports, link))
      // The runner would report the topics that are not reversed yet as conflicts, and advise deleting them.
      if (!this.commands.isReversing(link.name)) this.#runners.get(linkId)?.tick()
    }
    if (byId.values().some(({ state }) => state !== 'ended') || topics.values().some(isReadOnlyCopy))
      this.#timer = ports.scheduler.after(TICK_MS, () => this.#tick())
    else if (isRunner) this.#watchTimer = ports.scheduler.after(WATCH_TICK_MS, () => this.#tick())
  }
}
