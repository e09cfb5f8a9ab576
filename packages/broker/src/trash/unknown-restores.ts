/**
 * Detects a tiered topic whose restore the metadata does not know, as after the return to a metadata backup. A restore
 * gives the logs a new topic ID, so they have left the trash and belong to no known topic. The broker then withholds
 * its report of an empty trash, which keeps the objects in the bucket (see `tier-eraser.ts`).
 */
import { currentTopicId } from '@kavka/controller'
import type { MetadataImage, TrashEntry } from '@kavka/controller'
import type { Logger } from '@kavka/kernel'
import type { Uuid } from '@kavka/protocol'
import type { LogManager } from '@kavka/storage'

interface Dependencies {
  readonly logs: Pick<LogManager, 'trash' | 'logs' | 'directories'>
  readonly logger: Logger
}

export class UnknownRestores {
  readonly #deps: Dependencies
  /** The topics that had a log, live or in the trash, when this process started. */
  readonly #foundIds: ReadonlySet<Uuid>
  readonly #warned = new Set<Uuid>()
  /** The first trash that this process has seen. A later deletion cannot precede a restore by an earlier process. */
  #firstTrash: MetadataImage['trash'] | null = null

  constructor(deps: Dependencies) {
    this.#deps = deps
    this.#foundIds = new Set(this.#heldIds())
  }

  observe({ trash }: MetadataImage): void {
    this.#firstTrash ??= trash
  }

  isSuspected(image: MetadataImage, { topic: { topicId, name } }: TrashEntry): boolean {
    const { logger } = this.#deps
    if (this.#firstTrash?.has(topicId) !== true || this.#foundIds.has(topicId)) return false
    if (!image.tiers.byId.values().some((tier) => currentTopicId(image, tier.topicId) === topicId)) return false
    const evidence = this.#evidence(image)
    if (evidence === null) return false
    if (!this.#warned.has(topicId))
      logger.warn(
        { event: 'tier-kept', topic: name, topicId },
        `Keeping the objects of deleted topic ${name} in the bucket: its logs have left the trash, and ${evidence}`,
      )
    this.#warned.add(topicId)
    return true
  }

  /** Returns the reason to keep the objects and its remedy, or null. An unreadable log may be a restored one. */
  #evidence(image: MetadataImage): string | null {
    const { logs } = this.#deps
    const strays = logs.trash.strayLogs()
    const unknownId = [...this.#heldIds(), ...strays.flatMap((log) => log.topicId ?? [])]
      .map((id) => currentTopicId(image, id))
      .find((id) => !image.topics.byId.has(id) && !image.trash.has(id))
    if (unknownId !== undefined)
      return `this broker has logs of the unknown topic ID ${unknownId}. The metadata is probably older than a restore of the topic. To let the objects expire, delete the -stray and -trash directories of unknown topics`
    const unreadable = strays.find((log) => log.topicId === null)
    if (unreadable !== undefined)
      return `${unreadable.path}/partition.metadata is unreadable, so that log may belong to a restore of the topic. To let the objects expire, repair the disk or delete that directory`
    // Reading the stray logs can take a directory offline.
    const offline = logs.directories.find(({ state }) => state === 'offline')
    if (offline === undefined) return null
    return `the offline log directory ${offline.path} may hold a restore of the topic. To let the objects expire, repair its disk or remove it from log.dirs`
  }

  #heldIds(): Uuid[] {
    const { logs } = this.#deps
    return [...logs.trash.topicIds, ...Array.from(logs.logs(), ({ topicId }) => topicId)]
  }
}
