/** Reduces the metadata of all partitions to the evidence that the verdicts need. */
import type { PartitionEvidence, TopicsEvidence } from '@kavka/protocol'

export interface SurveyedPartition {
  readonly partition: number
  readonly leader: number | null
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly addingReplicas: readonly number[]
}

export interface SurveySource<Partition> {
  minIsrOf(topic: string): number | null
  /** False for a broker that is meant to lead nothing, such as one in maintenance. */
  shouldLead(broker: number): boolean
  /** Whether the topic gains replicas as brokers join. */
  isGrowing?(topic: string): boolean
  /** The limit that a placement operation puts on `min.insync.replicas` while it adds replicas. */
  minIsrCapOf?(partition: Partition, topic: string): number
  detailsOf(
    partition: Partition,
    topic: string,
  ): Pick<PartitionEvidence, 'elr' | 'withoutDirectory' | 'lost' | 'rebuilt'>
}

export function surveyTopics<Partition extends SurveyedPartition>(
  ...input: Parameters<typeof surveyInSteps<Partition>>
): TopicsEvidence {
  for (const steps = surveyInSteps(...input); ;) {
    const step = steps.next()
    if (step.done === true) return step.value
  }
}

/** Pauses after each topic. */
export function* surveyInSteps<Partition extends SurveyedPartition>(
  topics: readonly { readonly name: string; readonly partitions: readonly Partition[] }[],
  source: SurveySource<Partition>,
): Generator<void, TopicsEvidence> {
  const hosted = new Map<number, { broker: number; leaders: number; replicas: number; inSync: number }>()
  const irregular: PartitionEvidence[] = []
  const singleReplicaTopics: string[] = []
  const strictTopics: string[] = []
  const growingTopics: string[] = []
  let [count, unpreferredLeaders] = [0, 0]
  for (const { name: topic, partitions } of topics) {
    const minIsr = source.minIsrOf(topic)
    let fewestReplicas = Infinity
    for (const one of partitions) {
      const { partition, leader, replicas, isr, addingReplicas: adding } = one
      for (const broker of replicas) {
        const counts = hosted.getOrInsert(broker, { broker, leaders: 0, replicas: 0, inSync: 0 })
        counts.replicas++
        if (broker === leader) counts.leaders++
        if (isr.includes(broker)) counts.inSync++
      }
      fewestReplicas = Math.min(fewestReplicas, replicas.length)
      if (leader === null || isr.length < replicas.length) {
        const capped = minIsr === null ? null : Math.min(minIsr, source.minIsrCapOf?.(one, topic) ?? Infinity)
        irregular.push({
          topic,
          partition,
          leader,
          replicas,
          isr,
          adding,
          minIsr: capped,
          ...source.detailsOf(one, topic),
        })
      }
      const preferred = replicas[0]!
      const couldLead = leader !== null && leader !== preferred && adding.length === 0 && isr.includes(preferred)
      if (couldLead && source.shouldLead(preferred)) unpreferredLeaders++
    }
    count += partitions.length
    if (fewestReplicas === 1) singleReplicaTopics.push(topic)
    else if (minIsr !== null && minIsr >= fewestReplicas) strictTopics.push(topic)
    if (source.isGrowing?.(topic) === true) growingTopics.push(topic)
    yield
  }
  return {
    topics: topics.length,
    partitions: count,
    hosted: [...hosted.values()],
    irregular,
    unpreferredLeaders,
    singleReplicaTopics: singleReplicaTopics.toSorted(),
    strictTopics: strictTopics.toSorted(),
    growingTopics: growingTopics.toSorted(),
  }
}

/** The replicas outside the ISR, except those that a reassignment is still copying. */
export function missingReplicas({ replicas, isr, adding }: Pick<PartitionEvidence, 'replicas' | 'isr' | 'adding'>) {
  return replicas.filter((id) => !isr.includes(id) && !adding.includes(id))
}

export function isUnderMinIsr({ leader, replicas, isr, minIsr }: PartitionEvidence): boolean {
  return leader !== null && isr.length < Math.min(minIsr ?? 0, replicas.length)
}
