/**
 * Detects another registry that uses the topic. Confluent's registry and Karapace elect their leader in a group with
 * the protocol type `sr`, so they are visible even while they write nothing.
 */
import { ClientError } from '@kavka/client'
import { success } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { RegistryNode, RegistryOptions } from '../registry-node.ts'
import type { RegistryResult } from '../schema-registry.ts'
import { rejected } from '../state/errors.ts'
import { unavailable } from './leader-client.ts'
import type { LeaderReply } from './leader-client.ts'
import type { Replay } from './log-follower.ts'

const CONVENTIONAL_TOPIC = '_schemas'
const ELECTION_PROTOCOL = 'sr'
const LIST_TIMEOUT_MS = 1_500
/** A writer without a group, such as a mirror, counts as active for this long after its last record. */
const FOREIGN_WRITER_MS = 60_000

interface ElectionGroup {
  readonly groupId: string
  readonly hasMembers: boolean
}

export type TopicHistory = Pick<Replay, 'hasOwnRecords' | 'hasForeignRecords' | 'foreignTailMs'>

/** The inner result is the verdict. The outer one fails if there can be no verdict yet. */
export async function checkSoleWriter(
  { topic }: RegistryOptions,
  node: RegistryNode,
  { hasOwnRecords, hasForeignRecords, foreignTailMs }: TopicHistory,
): Promise<LeaderReply<RegistryResult<void>>> {
  const inUse = (reason: string): LeaderReply<RegistryResult<void>> =>
    success(
      rejected(
        'NOT_PERMITTED',
        `The built-in schema registry is read-only, because another registry uses topic ${topic}: ${reason}`,
      ),
    )
  // A registry on the conventional topic does not concern a topic with another name that it has never written to.
  if (topic !== CONVENTIONAL_TOPIC && !hasForeignRecords) return success(success(undefined))
  const { groups, isComplete } = await electionGroups(node)
  const wroteLast = hasOwnRecords && foreignTailMs === null
  const active = groups.find(({ hasMembers }) => hasMembers)
  if (active !== undefined)
    return inUse(
      `group ${active.groupId} has members. Send writes to that registry, stop it, or change kavka.schema.registry.topic`,
    )
  if (groups.length > 0 && !wroteLast)
    return inUse(`it may be restarting. If it is stopped for good, run: kavka group delete ${groups[0]!.groupId}`)
  const quietMs = node.scheduler.wallMs() - (foreignTailMs ?? -Infinity)
  if (hasOwnRecords && Math.abs(quietMs) < FOREIGN_WRITER_MS)
    return inUse(
      `it wrote a record in the last ${FOREIGN_WRITER_MS / 1_000} s. Stop that registry or mirror, and retry`,
    )
  // A registry that has started since our last record is not missed: its first record fails the conditional append.
  if (isComplete || wroteLast) return success(success(undefined))
  return unavailable(
    'STORE_FAILED',
    `Cannot check whether another registry uses topic ${topic}: a group coordinator is unavailable`,
  )
}

async function electionGroups(node: RegistryNode): Promise<{ groups: ElectionGroup[]; isComplete: boolean }> {
  const lists = await Promise.all(node.groupCoordinators().map((broker) => electionGroupsOn(node, broker)))
  return { groups: lists.flatMap((list) => list ?? []), isComplete: !lists.includes(null) }
}

async function electionGroupsOn(node: RegistryNode, broker: number | null): Promise<ElectionGroup[] | null> {
  if (broker === null) return null
  try {
    const { errorCode, groups } = await node.kafka.toBroker(broker, 'ListGroups', {}, { timeoutMs: LIST_TIMEOUT_MS })
    if (errorCode !== ErrorCode.NONE) return null
    return groups
      .filter(({ protocolType, groupState }) => protocolType === ELECTION_PROTOCOL && groupState !== 'Dead')
      .map(({ groupId, groupState }) => ({ groupId, hasMembers: groupState !== 'Empty' }))
  } catch (error) {
    if (error instanceof ClientError) return null
    throw error
  }
}
