/** Tells other brokers that objects are missing, so that they check and repair without waiting for their schedule. */
import { runnerOf } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { BackupStepRequest, BackupStepResponse, NodeId, TopicPartition } from '@kavka/protocol'
import type { BackupContext } from '../backup-context.ts'

const POLL_MS = 250

/** Resolves when the brokers have repaired what they can of the tiers that they lead, or do not respond. */
export async function auditTiers(context: BackupContext, brokerIds: readonly NodeId[]): Promise<void> {
  const { scheduler, stopped } = context
  await Promise.all(
    Array.from(new Set(brokerIds), async (brokerId) => {
      for (let step = 'check-tiers'; (await send(context, brokerId, step))?.isPending === true; step = 'await-tiers')
        if (await stopped.until(() => stopped.count > 0, scheduler, POLL_MS)) return
    }),
  )
}

/** For the findings of `kavka bucket check`. A broker that does not get the request finds them on its schedule. */
export function reportLosses(context: BackupContext, partitions: readonly TopicPartition[]): void {
  const image = context.image()
  const leaders = partitions.flatMap(
    ({ topic, partition }) => image.topics.byName.get(topic)?.partitions[partition]?.leader ?? [],
  )
  for (const brokerId of new Set(leaders)) void send(context, brokerId, 'check-tiers')
  const runnerId = runnerOf(image)
  if (image.backup.current !== null && runnerId >= 0) void send(context, runnerId as NodeId, 'check-point')
}

/** Returns null for the steps of an attempt to create a point. */
export function serveAuditStep(
  { tiers }: BackupContext,
  audit: { requestCheck(): void },
  step: string,
): BackupStepResponse | null {
  if (step === 'check-point') audit.requestCheck()
  else if (step === 'check-tiers') tiers.requestAudits()
  else if (step !== 'await-tiers') return null
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    isPending: tiers.isAuditing(),
    isComplete: false,
    logs: [],
    unavailable: [],
  }
}

function send({ nodeId, sendStep }: BackupContext, brokerId: NodeId, step: string): Promise<BackupStepResponse | null> {
  const unused = {
    sequence: 0,
    attempt: '',
    metadataOffset: 0,
    holdMs: 0,
    topic: null,
    exceptTopic: null,
    logs: [],
    allowsStale: false,
    excludedTopicIds: [],
  }
  const request: BackupStepRequest = { ...unused, runnerId: nodeId, step }
  return sendStep(brokerId, request)
}
