/** Background operations that the active controller queues by itself. */
import { expiryTimeMs } from '@kavka/kernel'
import type { Clock } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { SilenceEvidence } from '../liveness/evidence.ts'
import { UNRESPONSIVE_MS, VOTER_LEASE_MS } from '../liveness/timing.ts'
import type { BrokerSessions } from '../metadata/brokers/broker-sessions.ts'
import { fenceBroker } from '../metadata/brokers/broker-transitions.ts'
import { elrAfterMinIsrChange } from '../metadata/configs/min-isr-change.ts'
import type { Decision, DecisionContext } from '../metadata/decision.ts'
import { decided } from '../metadata/decision.ts'
import { formatMigration } from '../metadata/features/format-migration.ts'
import { KRAFT_VERSION } from '../metadata/features/supported-features.ts'
import { bootstrapRecords } from '../metadata/bootstrap.ts'
import { logIdRecord } from '../metadata/log-id.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { optionalFeatures } from '../metadata/optional-features.ts'
import { replicationUpkeepRecords } from '../metadata/replication-defaults/upkeep.ts'
import type { Operation } from './operation.ts'
import type { ChangeCause } from './metadata-events.ts'

/** If leadership ends first, the next active controller performs the duty. */
export function duty(cause: ChangeCause, decide: (context: DecisionContext) => Decision<unknown>): Operation {
  return { cause, assurance: 'lease', isFor: 'cluster', decide, completed: () => {}, dropped: () => {} }
}

/** Writes the first records of a new cluster. */
export function bootstrapDuty(nowMs: number): Operation {
  return duty({ reason: 'bootstrap', description: 'the cluster was created' }, (context) => {
    const logId = logIdRecord(Math.max(1, Math.floor(nowMs)), context.random)
    return decided([...bootstrapRecords(context), logId], null)
  })
}

export function formatMigrationDuty(voterIds: readonly NodeId[]): Operation {
  const cause = { reason: 'format-migration', description: 'all nodes run a release that needs format level 5' }
  return duty(cause, (context) => decided(formatMigration(context, voterIds), null))
}

/** Finalizes `kraft.version=1` for a quorum that became dynamic when it was formatted or recovered. */
export function dynamicQuorumDuty(): Operation {
  return duty({ reason: 'dynamic-quorum', description: 'the voters are stored in the metadata log' }, ({ image }) =>
    decided(image.features.has(KRAFT_VERSION) ? [] : [{ kind: 'feature-level', name: KRAFT_VERSION, level: 1 }], null),
  )
}

/** Does nothing if the broker has registered again in the meantime. */
export function fenceDuty(
  brokerId: NodeId,
  brokerEpoch: number,
  sessions: BrokerSessions,
  cause: ChangeCause,
): Operation {
  return duty(cause, (context) => {
    const broker = context.image.brokers.get(brokerId)
    if (broker === undefined || broker.epoch !== brokerEpoch || broker.fenced) return decided([], null)
    sessions.failed(broker)
    const records = fenceBroker(context, broker, cause.reason === 'session-timeout' ? 'times-out' : undefined)
    sessions.fencing(brokerId)
    return { records, atomicity: 'any-prefix', respond: () => sessions.ended(brokerId, brokerEpoch) }
  })
}

/** A broker that has sent a heartbeat since its voter lease expired may hold the lease again, so it is not fenced. */
export function silenceDuty(evidence: SilenceEvidence, sessions: BrokerSessions, onFencing: () => void): Operation {
  const { brokerId, brokerEpoch, witnesses, fromMs, untilMs, reason } = evidence
  const probes = reason === 'host-silent' ? ' and its host answered none of their probes' : ''
  const description = `controllers ${witnesses.join(', ')} received nothing from it for ${Math.round(untilMs - fromMs)} ms${probes}`
  const fence = fenceDuty(brokerId, brokerEpoch, sessions, { reason, description })
  // The end of a long silence is evidence by itself, so one late heartbeat does not protect a frozen broker.
  const expiredMs = Math.max(fromMs, untilMs - UNRESPONSIVE_MS) + VOTER_LEASE_MS
  return duty(fence.cause, (context) => {
    if (sessions.lastHeartbeatMs(brokerId, brokerEpoch) >= expiredMs) return decided([], null)
    const decision = fence.decide(context)
    if (decision.records.length > 0) onFencing()
    return decision
  })
}

export function replicationDefaultsDuty(): Operation {
  const cause = { reason: 'replication-defaults', description: 'min.insync.replicas follows the number of replicas' }
  return duty(cause, (context) => {
    const configs = replicationUpkeepRecords(context)
    return decided([...elrAfterMinIsrChange(context, configs), ...configs], null)
  })
}

/** Returns the upkeep of the optional features that may be due. */
export function topicDuties(image: MetadataImage, clock: Clock): Operation[] {
  const [nowMs, expiryMs] = [clock.wallMs(), expiryTimeMs(clock)]
  return optionalFeatures.flatMap(({ upkeep }) =>
    upkeep?.isDue(image)
      ? [duty(upkeep.cause, (context) => decided(upkeep.records(context, nowMs, expiryMs), null))]
      : [],
  )
}
