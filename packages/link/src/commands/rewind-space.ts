/**
 * A replica copies the end of one segment before it sets diverged records aside. Without room for that copy, its log
 * directory would go offline, and again at each start.
 */
import { bytesText, describeLogDirs, listOffsets, OffsetTime } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { invalid } from './command.ts'
import type { Command } from './command.ts'
import type { Rewind } from './rewound-groups.ts'

/** A broker or leader that does not respond must not block the command. */
const LOOKUP = { timeoutMs: 3_000 }

/** The copies are made one at a time, and each truncation returns the space. */
export async function refuseFullDisks({ ports }: Command, rewinds: readonly Rewind[]): Promise<void> {
  const diverged = rewinds.filter(({ records }) => records > 0)
  if (diverged.length === 0) return
  const shares = await divergedShares(ports.local, diverged)
  const brokers = [...ports.image().brokers.values()].filter(({ fenced }) => !fenced)
  const results = await attemptEach(brokers, ({ id }) => describeLogDirs(ports.local, id, diverged, LOOKUP))
  for (const [{ id }, result] of results)
    for (const { logDir, usableBytes, replicas } of result.ok ? result.value : [])
      for (const replica of replicas) {
        const name = topicPartitionName(replica)
        const { segmentBytes } = ports.topicConfig(replica.topic)
        const neededBytes = Math.min(segmentBytes, Math.ceil(replica.partitionSize * (shares.get(name) ?? 0)))
        if (usableBytes >= 0 && neededBytes > usableBytes)
          throw invalid(
            `Broker ${id} needs about ${bytesText(neededBytes)} to set the diverged records of ${name} aside, but log directory ${logDir} has only ${bytesText(usableBytes)} free. Free some space, and repeat the command`,
          )
      }
}

/** The part of each log's offsets that is set aside. A log that loses all of them only renames its files. */
async function divergedShares(local: KafkaClient, rewinds: readonly Rewind[]): Promise<Map<string, number>> {
  const at = (time: number) =>
    listOffsets(
      local,
      rewinds.map(({ topic, partition }) => ({ topic, partition, time })),
      LOOKUP,
    )
  const [starts, ends] = await Promise.all([at(OffsetTime.EARLIEST), at(OffsetTime.LATEST)])
  return new Map(
    rewinds.map((one, index) => {
      const [start, end] = [starts[index]!.value?.offset ?? Infinity, ends[index]!.value?.offset ?? 0]
      return [topicPartitionName(one), start < one.offset && one.offset < end ? (end - one.offset) / (end - start) : 0]
    }),
  )
}
