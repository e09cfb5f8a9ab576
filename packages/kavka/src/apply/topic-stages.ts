/** The stages that change topics and queues. */
import { UnsupportedVersionError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { formatBytes } from '@kavka/kernel'
import {
  addPartitionsChange,
  alterConfigsChange,
  counted,
  createTopicsChange,
  deleteTopicsChange,
  enumerated,
  placementPlan,
  placementStatus,
  sendPlacementCommand,
} from '@kavka/operations'
import type { Effect, Refusal } from '@kavka/operations'
import { placementIntent } from '@kavka/protocol'
import { warnOnce } from '../session/warn-once.ts'
import { UsageError } from '../usage-error.ts'
import type { Differences } from './compare.ts'
import { remark, stageOf } from './stage.ts'
import type { Stage } from './stage.ts'

const POLL_MS = 250
const NOTICE_AFTER_POLLS = 20

export async function creationStages(client: KafkaClient, { newTopics: topics }: Differences): Promise<Stage[]> {
  return topics.length === 0 ? [] : [await stageOf(client, createTopicsChange, { topics })]
}

/** New partitions and `min.insync.replicas` depend on the replication factor, so that changes first. */
export async function alterationStages(
  client: KafkaClient,
  { replicas, partitions, settings, deletedTopics }: Differences,
  allowErase: boolean,
): Promise<Stage[]> {
  const replicationFactors = new Map(replicas.map(({ name, count }) => [name, count]))
  const byFactor = Map.groupBy(replicas, ({ count }) => count)
  return Promise.all([
    ...Array.from(byFactor, ([factor, topics]) =>
      replicaStage(
        client,
        factor,
        topics.map(({ name }) => name),
      ),
    ),
    ...(partitions.length === 0 ? [] : [stageOf(client, addPartitionsChange, { topics: partitions })]),
    ...(settings.length === 0
      ? []
      : [
          stageOf(client, alterConfigsChange, {
            resources: settings,
            refusesErasingResets: !allowErase,
            replicationFactors,
          }),
        ]),
    ...(deletedTopics.length === 0 ? [] : [deletionStage(client, deletedTopics, allowErase)]),
  ])
}

async function deletionStage(client: KafkaClient, topics: readonly string[], allowErase: boolean): Promise<Stage> {
  const stage = await stageOf(client, deleteTopicsChange, { topics })
  const { steps, effects } = stage.plan
  const isUnknown = steps.trashRetentionMs === null
  const erasures = effects.filter(({ kind }) => kind === 'erases')
  if (allowErase || (!isUnknown && erasures.length === 0)) return stage
  const text = isUnknown
    ? `Deleting topic ${enumerated(topics)} may erase its records for good, because the state of the trash is unknown.`
    : `${counted(erasures.length, 'deletion')} would bypass the trash. ${erasures[0]!.text}`
  const refusal: Refusal = { code: 'POLICY_VIOLATION', text, allowedBy: 'allowErase' }
  return { ...stage, plan: { ...stage.plan, refusals: [...stage.plan.refusals, refusal] } }
}

async function replicaStage(client: KafkaClient, replicationFactor: number, topics: string[]): Promise<Stage> {
  const intent = placementIntent({ type: 'replication-factor', topics, replicationFactor })
  const subject = `the replication factor of topic ${enumerated(topics)} to ${replicationFactor}`
  const refusalOf = (reason: string): Refusal => ({
    code: 'INVALID_REPLICATION_FACTOR',
    text: `Cannot change ${subject}: ${reason.replace(/\.$/, '')}.`,
  })
  const report = await placementPlan(client, { intent, cordon: null }).catch((error: unknown) => {
    if (error instanceof UnsupportedVersionError) return null
    throw error
  })
  if (report === null)
    return remark({ refusals: [refusalOf('the cluster has no placement planner; use kafka-reassign-partitions')] })
  const movesOf = Map.groupBy(report.moves, ({ topic }) => topic)
  const effects = topics.map((name): Effect => {
    const moves = movesOf.get(name) ?? []
    const removed = moves.flatMap(({ from, to }) => from.filter((id) => !to.includes(id))).length
    const added = moves.flatMap(({ from, to, bytes }) => to.filter((id) => !from.includes(id)).map(() => bytes))
    const copied = `${counted(added.length, 'replica')} (${formatBytes(added.reduce((sum, one) => sum + one, 0))})`
    const text = `Changes the replication factor of topic ${name} to ${replicationFactor}: adds ${copied} and removes ${removed}.`
    return { kind: removed > 0 ? 'moves' : 'changes', text }
  })
  return {
    plan: {
      summary: `Change ${subject}`,
      targets: topics.map((name) => ({ type: 'topic', name, id: client.cluster.topic(name)?.topicId ?? '' })),
      effects: [...effects, ...report.warnings.map((text): Effect => ({ kind: 'affects', text }))],
      unknown: [],
      refusals: report.problems.map(refusalOf),
      steps: intent,
    },
    async apply() {
      // An interrupted run leaves its operation running, and the controller runs one operation at a time.
      const { operation } = await placementStatus(client)
      if (operation?.state === 'running' && !operation.isAutomatic) await endOf(client, operation.id)
      const { operationId } = await sendPlacementCommand(client, { kind: 'start', intent, throttleBytesPerSecond: 0 })
      if ((await endOf(client, operationId!)) === 'cancelled')
        throw new UsageError(`kavka: the operation that changes ${subject} was cancelled`)
    },
  }
}

/** Resolves with null if a later operation has replaced the result. */
async function endOf(client: KafkaClient, id: number): Promise<'completed' | 'cancelled' | null> {
  for (let polls = 0; ; polls++) {
    const { operation } = await placementStatus(client)
    if (operation !== null && operation.id > id) return null
    if (operation?.id === id && operation.state !== 'running') return operation.state
    if (polls === NOTICE_AFTER_POLLS)
      warnOnce('Waiting for replicas to move. To see the progress: kavka cluster rebalance --status --wait')
    await client.pause(POLL_MS)
  }
}
