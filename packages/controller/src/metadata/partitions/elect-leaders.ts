/**
 * ElectLeaders (43) v0–2. Elects the preferred replica, or (v1+) the most complete online replica of leaderless
 * partitions, regardless of configuration. A null list means all partitions, and the response then omits those that
 * need no election.
 */
import { ErrorCode } from '@kavka/protocol'
import type { ElectLeadersRequest, ElectLeadersResponse, Encodable } from '@kavka/protocol'
import { describeHold } from '../reachability.ts'
import type { Decision, DecisionContext, PartOutcome } from '../decision.ts'
import { apiError, decided, decidedInParts, failedPart } from '../decision.ts'
import type { MetadataImage, PartitionRegistration } from '../image.ts'
import type { LocatedPartition } from '../partition-index.ts'
import { partitionsIn } from '../partition-index.ts'
import type { MetadataRecord } from '../records.ts'
import { decidePartition } from './election.ts'
import { partitionDecision } from './partition-changes.ts'
import { changedPartition } from './topics-delta.ts'

const PREFERRED = 0
export const UNCLEAN = 1
type Kind = 'preferred' | 'unclean'
type Response = Encodable<ElectLeadersResponse>
type Elect = (located: LocatedPartition) => PartOutcome

const NOT_NEEDED = apiError(ErrorCode.ELECTION_NOT_NEEDED, 'Leader election not needed for topic partition.')

/** See `../unclean-recovery`. */
interface UncleanRecovery {
  electOnRequest(context: DecisionContext, located: LocatedPartition): readonly MetadataRecord[]
}

interface Outcome extends PartOutcome {
  readonly topic: string
  readonly partition: number
}

export function decideElectLeaders(
  context: DecisionContext,
  request: ElectLeadersRequest,
  recovery: UncleanRecovery,
): Decision<Response> {
  const { electionType, topicPartitions } = request
  if (electionType !== PREFERRED && electionType !== UNCLEAN) {
    return decided([], { errorCode: ErrorCode.INVALID_REQUEST, replicaElectionResults: [] })
  }
  const kind = electionType === PREFERRED ? 'preferred' : 'unclean'
  const elect: Elect = (located) =>
    kind === 'preferred' ? electPreferred(context, located) : electUncleanly(context, located, recovery)
  const outcomes =
    topicPartitions === null ? electAll(context, kind, elect) : electNamed(context, topicPartitions, elect)
  return decidedInParts(
    outcomes.flatMap(({ records }) => records),
    responseOf(outcomes),
  )
}

function electAll(context: DecisionContext, kind: Kind, elect: Elect): Outcome[] {
  const { image } = context
  const candidates = [...partitionsIn(image, kind === 'preferred' ? image.index.imbalanced : image.index.leaderless)]
  return candidates.map((located) => ({
    topic: located.topic.name,
    partition: located.registration.partition,
    ...elect(located),
  }))
}

function electNamed(
  context: DecisionContext,
  named: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
  elect: Elect,
): Outcome[] {
  return named.flatMap(({ topic: name, partitions }) => {
    const topic = context.image.topics.byName.get(name)
    return [...new Set(partitions)].map((partition): Outcome => {
      const registration = topic?.partitions[partition]
      const outcome =
        registration === undefined
          ? failedPart(
              apiError(
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                topic === undefined ? `No such topic as ${name}` : `No such partition as ${name}-${partition}`,
              ),
            )
          : elect({ topic: topic!, registration })
      return { topic: name, partition, ...outcome }
    })
  })
}

function electPreferred(context: DecisionContext, located: LocatedPartition): PartOutcome {
  const { leader, replicas, isr } = located.registration
  if (leader === replicas[0]) return failedPart(NOT_NEEDED)
  const record = decidePartition({ ...partitionDecision(context, located), election: 'preferred' })
  const after = record === null ? located.registration : changedPartition(located.registration, record)
  if (movesToPreferred(after)) return { records: record === null ? [] : [record], error: apiError(ErrorCode.NONE) }
  const hold = isr.includes(replicas[0]!) ? context.reachability?.holdOn(context.image, replicas[0]!, isr) : null
  const reason = hold && hold.kind !== 'unprobed' ? `: ${describeHold(hold, replicas[0]!)}` : ''
  return failedPart(
    apiError(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE, `The preferred leader was not available${reason}.`),
  )
}

function movesToPreferred({ leader, replicas, handover }: PartitionRegistration): boolean {
  return (handover?.successor ?? leader) === replicas[0]
}

/** Corrects the response to a preferred election for the handovers that were cancelled after the decision. */
export function afterHandovers(image: MetadataImage, response: Response): Response {
  const error = apiError(
    ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
    'The preferred leader was not available: it failed or did not catch up during the handover.',
  )
  const replicaElectionResults = (response.replicaElectionResults ?? []).map(
    ({ topic = '', partitionResult = [] }) => ({
      topic,
      partitionResult: partitionResult.map((result) => {
        const registration = image.topics.byName.get(topic)?.partitions[result.partitionId!]
        const isCancelled = registration !== undefined && !movesToPreferred(registration)
        return result.errorCode === ErrorCode.NONE && isCancelled ? { ...result, ...error } : result
      }),
    }),
  )
  return { ...response, replicaElectionResults }
}

function electUncleanly(context: DecisionContext, located: LocatedPartition, recovery: UncleanRecovery): PartOutcome {
  if (located.registration.leader !== null) return failedPart(NOT_NEEDED)
  const clean = decidePartition(partitionDecision(context, located))
  const records = typeof clean?.leader === 'number' ? [clean] : recovery.electOnRequest(context, located)
  if (records.length > 0) return { records, error: apiError(ErrorCode.NONE) }
  return failedPart(
    apiError(
      ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
      'No replica is online, or an online replica has not reported its log yet. Start a broker that has a replica, and retry.',
    ),
  )
}

function responseOf(outcomes: readonly Outcome[]): Response {
  const byTopic = Map.groupBy(outcomes, ({ topic }) => topic)
  const replicaElectionResults = [...byTopic].map(([topic, results]) => ({
    topic,
    partitionResult: results.map(({ partition: partitionId, error }) => ({ partitionId, ...error })),
  }))
  return { errorCode: ErrorCode.NONE, replicaElectionResults }
}
