/** Starts or cancels the reassignment of one partition. */
import {
  alterReassignments,
  BrokerError,
  describeTopicSetting,
  fencedBrokers,
  listReassignments,
  nullIfFailed,
  throwFirstError,
} from '@kavka/client'
import type { Reassignment } from '@kavka/client'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { counted, numbered } from '../../diagnosis/wording.ts'
import type { Change } from '../change.ts'
import type { Effect, Refusal, Target } from '../plan.ts'
import { chosenPartitions, existingTopics, READ_TIMEOUT, topicTarget } from '../topics/existing-topics.ts'

const WRITE_TIMEOUT = { timeoutMs: 15_000 } as const

export interface PartitionReassignment extends TopicPartition {
  /** Null cancels the reassignment in progress. */
  readonly replicas: readonly number[] | null
}

export interface ReassignmentEvidence {
  /** Null if the principal may not describe the topic, which a reassignment does not require. */
  readonly current: { readonly target: Target; readonly replicas: readonly number[] } | null
  /** Null unless the plan is shown. */
  readonly details: {
    readonly running: Reassignment | null
    readonly registered: readonly number[]
    readonly minIsr: number | null
  } | null
}

export const reassignmentChange: Change<PartitionReassignment, ReassignmentEvidence, PartitionReassignment, void> = {
  async read(client, { topic, partition }, isShown) {
    const views = await existingTopics(client, [topic]).catch((error: unknown) => {
      if (error instanceof BrokerError && error.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED) return null
      throw error
    })
    if (views === null) return { current: null, details: null }
    const partitions = chosenPartitions(views, [partition])
    const current = { target: topicTarget(views[0]!), replicas: views[0]!.partitions[partition]!.replicas }
    if (!isShown) return { current, details: null }
    const [[running = null], fenced, minIsrs] = await Promise.all([
      listReassignments(client, partitions, READ_TIMEOUT),
      fencedBrokers(client),
      describeTopicSetting(client, [topic], 'min.insync.replicas', READ_TIMEOUT).catch(nullIfFailed),
    ])
    const registered = [...client.cluster.brokers.map(({ nodeId }) => nodeId), ...fenced]
    return { current, details: { running, registered, minIsr: Number(minIsrs?.get(topic)) || null } }
  },

  plan({ topic, partition, replicas }, { current, details }) {
    const name = topicPartitionName({ topic, partition })
    const refusals = details === null ? [] : [...refusalsOf(name, replicas, details)]
    const isKnown = current !== null && details !== null && refusals.length === 0
    return {
      summary: `${replicas === null ? 'Cancel the reassignment of' : 'Reassign'} partition ${name}`,
      targets: current === null ? [] : [{ ...current.target, id: `${current.target.id} ${current.replicas.join()}` }],
      effects: isKnown ? [...effectsOf(current.replicas, replicas, details)] : [],
      unknown: current === null ? [`The replicas of ${name} are unknown: they require Describe on the topic.`] : [],
      refusals,
      steps: { topic, partition, replicas },
    }
  },

  async apply(client, steps) {
    throwFirstError(await alterReassignments(client, [steps], WRITE_TIMEOUT))
  },
}

type Details = NonNullable<ReassignmentEvidence['details']>

function* refusalsOf(name: string, wanted: readonly number[] | null, details: Details): Iterable<Refusal> {
  if (wanted === null && details.running === null)
    yield { code: 'NO_REASSIGNMENT_IN_PROGRESS', text: `Partition ${name} is not being reassigned.` }
  for (const [index, id] of wanted?.entries() ?? []) {
    const fault =
      wanted!.indexOf(id) < index ? 'listed twice' : details.registered.includes(id) ? null : 'not registered'
    if (fault !== null) yield { code: 'INVALID_REPLICA_ASSIGNMENT', text: `Broker ${id} is ${fault}.` }
  }
}

/** `assigned` includes the replicas that a reassignment in progress adds. */
function* effectsOf(
  assigned: readonly number[],
  wanted: readonly number[] | null,
  { running, minIsr }: Details,
): Iterable<Effect> {
  const before = assigned.filter((id) => running?.adding.includes(id) !== true)
  const after = wanted ?? before
  const [added, removed] = [after.filter((id) => !assigned.includes(id)), assigned.filter((id) => !after.includes(id))]
  if (running !== null)
    yield { kind: 'changes', text: `Ends the reassignment in progress. The replicas will be ${after.join(', ')}.` }
  if (added.length > 0) yield { kind: 'creates', text: `Copies the partition to ${numbered('broker', added)}.` }
  if (removed.length > 0) {
    const text = `Deletes ${counted(removed.length, 'replica')}, on ${numbered('broker', removed)}.`
    yield { kind: after.length < before.length ? 'deletes' : 'changes', text, count: removed.length }
  }
  if (after.length !== before.length) {
    const risk = after.length === 1 ? ' One failed disk then loses all records of the partition.' : ''
    const text = `The replication factor ${after.length < before.length ? 'drops' : 'rises'} from ${before.length} to ${after.length}.${risk}`
    yield { kind: 'changes', text }
  }
  if (minIsr !== null && after.length < before.length && after.length <= minIsr)
    yield {
      kind: 'affects',
      text: `With min.insync.replicas=${minIsr}, writes with acks=all fail while one replica is down.`,
    }
  if (after[0] !== before[0]) yield { kind: 'changes', text: `Broker ${after[0]} becomes the preferred leader.` }
  else if (running === null && added.length + removed.length === 0 && after.join() !== before.join())
    yield { kind: 'changes', text: `The order of the replicas becomes ${after.join(', ')}.` }
}
