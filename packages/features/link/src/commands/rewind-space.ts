/**
 * A replica copies the end of one segment before it sets diverged records aside. Without room for that copy, its log
 * directory would go offline, and again at each start.
 */
import { describeLogDirs, leaderSource, listOffsets, OffsetTime, readBatches } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { formatBytes } from '@kavka/kernel'
import type { TopicConfig } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import { attempt, attemptEach } from '../attempts.ts'
import { invalid } from './command.ts'
import type { Command } from './command.ts'
import { removesRecords } from './rewound-groups.ts'
import type { Rewind } from './rewound-groups.ts'

/** A broker that does not respond must not block the command. */
const LOOKUP = { timeoutMs: 3_000 }
const READ = { isolation: 'read_uncommitted', bytesMax: 1 << 20 } as const

/** The copies are made one at a time, and each truncation returns the space. */
export async function refuseFullDisks({ ports }: Command, rewinds: readonly Rewind[]): Promise<void> {
  const diverged = new Map(rewinds.filter(removesRecords).map((one) => [topicPartitionName(one), one]))
  if (diverged.size === 0) return
  const brokers = [...ports.image().brokers.values()].filter(({ fenced }) => !fenced)
  const results = await attemptEach(brokers, ({ id }) =>
    describeLogDirs(ports.local, id, [...diverged.values()], LOOKUP),
  )
  const measured = new Map<string, number>()
  for (const [{ id }, result] of results)
    for (const { logDir, usableBytes, replicas } of result.ok ? result.value : [])
      for (const replica of replicas) {
        const name = topicPartitionName(replica)
        const config = ports.topicConfig(replica.topic)
        const bytesMax = Math.min(config.segmentBytes, replica.partitionSize)
        if (usableBytes < 0 || bytesMax <= usableBytes) continue
        if (!measured.has(name)) {
          const size = await attempt(() => divergedBytes(ports.local, diverged.get(name)!, config))
          measured.set(name, size.ok ? size.value : Infinity)
        }
        const neededBytes = Math.min(bytesMax, measured.get(name)!)
        if (neededBytes > usableBytes)
          throw invalid(
            `Broker ${id} needs up to ${formatBytes(neededBytes)} to set the diverged records of ${name} aside, but log directory ${logDir} has only ${formatBytes(usableBytes)} free. Free some space, and repeat the command`,
          )
      }
}

/** Reads the diverged batches, because their size can be far from the log's average. Infinity if it is unknown. */
async function divergedBytes(
  local: KafkaClient,
  { topic, partition, offset, mayEmptyLog = false }: Rewind,
  { segmentBytes }: TopicConfig,
): Promise<number> {
  const offsetAt = async (time: number) =>
    (await listOffsets(local, [{ topic, partition, time }], { ...LOOKUP, isLogEnd: true }))[0]!.value?.offset
  const [startOffset, endOffset] = await Promise.all([offsetAt(OffsetTime.EARLIEST), offsetAt(OffsetTime.LATEST)])
  if (startOffset === undefined || endOffset === undefined) return Infinity
  // A compacted log can be emptied too. That only renames files, unless the log starts within a segment.
  const mayBeEmptied = offset <= startOffset || mayEmptyLog
  const firstOffset = mayBeEmptied && startOffset > 0 ? startOffset : offset
  if (firstOffset === 0) return 0
  let sizeBytes = 0
  for (let position = firstOffset; position < endOffset && sizeBytes < segmentBytes;) {
    const { batches, nextOffset } = await readBatches(leaderSource(local, { topic, partition }), position, READ)
    // The records above the high watermark cannot be read.
    if (nextOffset <= position) return Infinity
    for (const { bytes } of batches) sizeBytes += bytes.length
    position = nextOffset
  }
  return sizeBytes
}
