/**
 * Each replica compacts its own log, and copies the gaps of its leader. After an unclean election or a change of the
 * settings, an in-sync follower can therefore lack records of its leader, which only the next leader change would show.
 */
import { followerSource } from '@kavka/client'
import { modeOf } from '@kavka/controller'
import type { NodeId } from '@kavka/protocol'
import type { NamedPartition } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { LogComparison } from './compare-logs.ts'
import type { ComparedLog, ComparedRange } from './compare-logs.ts'
import { openLog } from './compared-log.ts'

const FETCH_TIMEOUT = { timeoutMs: 15_000 }

interface Reference extends Required<Pick<ComparedRange, 'startOffset' | 'endOffset' | 'protectionOf'>> {
  readonly source: ComparedLog & { readonly startOffset: number }
}

/** Finds the first difference between the local leader and its followers below `endOffset`. */
export async function verifyFollowers(
  ports: LinkPorts,
  record: NamedPartition,
  reference: Reference,
  checkAwaited: () => void,
): Promise<{ difference: string | null; skippedIds: NodeId[] }> {
  const { local } = ports
  const skippedIds = unreadableFollowers(ports, record)
  for (const id of readableFollowers(ports, record)) {
    const leader = await openLog('the leader', local, record, checkAwaited)
    const replica = followerSource(local, record, id, FETCH_TIMEOUT)
    const follower = await openLog(`the follower on broker ${id}`, local, record, checkAwaited, replica)
    const startOffset = Math.max(follower.startOffset, reference.startOffset)
    const difference = await differenceOf(leader, follower, startOffset, reference)
    if (difference !== null)
      return {
        skippedIds,
        difference: `The replica on broker ${id} differs from its leader in this cluster. ${difference}. Remove that replica with a reassignment, and add it again when its broker has deleted the log`,
      }
  }
  return { skippedIds, difference: null }
}

async function differenceOf(
  leader: ComparedLog,
  follower: ComparedLog,
  startOffset: number,
  { source, endOffset, protectionOf }: Reference,
): Promise<string | null> {
  // Under any policy, a follower may keep the older values that its leader has compacted.
  const range = { startOffset, endOffset, isCompacted: true }
  const difference = await new LogComparison(leader, follower, { ...range, protectionOf }).run()
  if (difference === null || source.startOffset > startOffset) return difference
  // The leader can have missed a compaction that the follower and the source made under earlier settings.
  const hasSameKeys = (await new LogComparison(leader, follower, range).run()) === null
  const equalsSource =
    hasSameKeys && (await new LogComparison(source, follower, { ...range, protectionOf }).run()) === null
  return equalsSource ? null : difference
}

export function skippedNote(skippedIds: readonly NodeId[]): string | null {
  return skippedIds.length === 0
    ? null
    : `The replicas of these brokers were not compared, because they are out of the ISR or in maintenance: ${skippedIds.join(', ')}`
}

function unreadableFollowers(ports: LinkPorts, record: NamedPartition): NodeId[] {
  const { replicas = [], leader } = ports.image().topics.byId.get(record.topicId)?.partitions[record.partition] ?? {}
  const readable = readableFollowers(ports, record)
  return replicas.filter((id) => id !== leader && !readable.includes(id))
}

/** A broker in maintenance serves no reads as a follower. */
function readableFollowers({ image }: LinkPorts, { topicId, partition }: NamedPartition): NodeId[] {
  const { isr = [], leader } = image().topics.byId.get(topicId)?.partitions[partition] ?? {}
  return isr.filter((id) => id !== leader && modeOf(image(), id) !== 'maintenance')
}
