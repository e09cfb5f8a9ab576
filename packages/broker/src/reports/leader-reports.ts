/** Reports on the partitions that this broker leads. Reads from logs have a time budget per request. */
import { TimeSlicer } from '@kavka/kernel'
import { batchMaxTimestamp, offsetsBetween } from '@kavka/protocol'
import type { LeaderPosition, Offset, PositionQuery, PositionsReport, TopicReport } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'
import type { BrokerServices } from '../handlers/services.ts'
import { UnreadRecords } from './unread-records.ts'

type Dependencies = Pick<BrokerServices, 'scheduler' | 'random' | 'replicas' | 'image' | 'shareConsumption'>

const READ_BUDGET_MS = 100
const NO_RECORD = -1

export class LeaderReports {
  readonly #deps: Dependencies
  readonly #unread = new UnreadRecords()
  readonly #lastRecords = new WeakMap<PartitionView['log'], { readonly end: number; readonly timeMs: number | null }>()

  constructor(deps: Dependencies) {
    this.#deps = deps
  }

  async topics(isWanted: (topic: string) => boolean, withSizes: boolean): Promise<readonly TopicReport[]> {
    const led = Array.from(this.#deps.replicas.partitions()).filter(
      ({ role, topicPartition }) => role === 'leader' && isWanted(topicPartition.topic),
    )
    const topics = new Map<string, TopicReport>()
    await this.#each(led, async (view, _, mayRead) => {
      // The replica can lose its log between two time slices.
      if (this.#deps.replicas.partition(view.topicPartition) !== view) return
      const {
        topicPartition: { topic },
        log,
        records: source,
        highWatermark: end,
        lineage,
      } = view
      if (mayRead() && end > log.logStartOffset && this.#lastRecords.get(log)?.end !== end)
        this.#lastRecords.set(log, { end, timeMs: await lastRecordMs(log, end) })
      const [, records = 0, sizeBytes, lastMs, count = 0] = topics.get(topic) ?? []
      const newestMs = Math.max(lastMs ?? NO_RECORD, this.#lastRecords.get(log)?.timeMs ?? NO_RECORD)
      const size = withSizes ? (sizeBytes ?? 0) + log.sizeBytes : null
      topics.set(topic, [
        topic,
        records + offsetsBetween(source.startOffset, end, lineage.gaps),
        size,
        newestMs < 0 ? null : newestMs,
        count + 1,
      ])
    })
    return [...topics.values()]
  }

  async positions(queries: readonly PositionQuery[]): Promise<Required<Pick<PositionsReport, 'positions' | 'reads'>>> {
    const { replicas, shareConsumption, scheduler } = this.#deps
    const hasShareGroups = queries.some((query) => query[3] !== null)
    const shared = new Map(
      Array.from(hasShareGroups ? shareConsumption.partitions.all() : [], (one) => [
        `${one.key.topicId} ${one.key.partition} ${one.key.groupId}`,
        one,
      ]),
    )
    const positions: (LeaderPosition | null)[] = queries.map(() => null)
    const nowMs = scheduler.monotonicMs()
    let reads = 0
    await this.#each(queries, async ([topic, partition, offset, shareGroup, scope], index, hasTime) => {
      const view = replicas.partition({ topic, partition })
      if (view?.role !== 'leader') return
      const { log, highWatermark, topicId } = view
      const { lastStableOffset, quietestTransactionMs, corruption } = log
      const logStartOffset = view.records.startOffset
      const mayRead = (): boolean => scope !== 'brief' && hasTime()
      const unread = offset === null ? null : await this.#unread.after(view, offset, highWatermark, nowMs, mayRead)
      reads += unread?.reads ?? 0
      const { first = null, records = null } = unread ?? {}
      const isBlocked = first !== null && first.offset >= lastStableOffset
      const holder = isBlocked
        ? log.activeProducers.find((one) => one.currentTransactionStartOffset === lastStableOffset)
        : null
      const sharePartition = shareGroup === null ? undefined : shared.get(`${topicId} ${partition} ${shareGroup}`)
      positions[index] = {
        highWatermark,
        lastStableOffset,
        logStartOffset,
        blockedDeadLetters:
          shareGroup === null
            ? undefined
            : shareConsumption.deadLetters.blockageOf({ groupId: shareGroup, topicId, partition }),
        gaps: view.lineage.gaps.length > 0 ? view.lineage.gaps : undefined,
        transactionAgeMs: quietestTransactionMs === null ? null : scheduler.wallMs() - quietestTransactionMs,
        transactionProducerId: holder?.producerId,
        timestampMs: records === 0 ? NO_RECORD : first === null || first.timestampMs < 0 ? null : first.timestampMs,
        nextRecordOffset: first?.offset ?? null,
        records,
        corruptOffset: corruption === null || corruption.found === 'missing-tail' ? undefined : corruption.offset,
        inFlight: shareGroup === null ? null : (sharePartition?.core.unsettled ?? 0),
        failing: sharePartition?.failing ?? undefined,
      }
    })
    return { positions, reads }
  }

  /** Starts at a random item, so that the same items are not skipped every time the time budget runs out. */
  async #each<Item>(
    items: readonly Item[],
    visit: (item: Item, index: number, mayRead: () => boolean) => Promise<void>,
  ): Promise<void> {
    if (items.length === 0) return
    const { scheduler, random } = this.#deps
    const slicer = new TimeSlicer(scheduler)
    const deadlineMs = scheduler.monotonicMs() + READ_BUDGET_MS
    const first = random.below(items.length)
    for (let step = 0; step < items.length; step++) {
      const index = (first + step) % items.length
      if (slicer.isOver) await slicer.next()
      await visit(items[index]!, index, () => scheduler.monotonicMs() < deadlineMs)
    }
  }
}

async function lastRecordMs(log: PartitionView['log'], end: Offset): Promise<number | null> {
  const read = await log.read({
    startOffset: (end - 1) as Offset,
    endOffsetMax: end,
    bytesMax: 1,
    minimum: 'at-least-one-batch',
  })
  if (read.kind !== 'read') return null
  const timeMs = read.records[0] === undefined ? null : batchMaxTimestamp(read.records[0], 0)
  read.memory?.giveBack()
  return timeMs
}
