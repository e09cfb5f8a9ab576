/** Broker state transitions. Each updates the registration and the affected partitions in one decision. */
import type { NodeId, Uuid } from '@kavka/protocol'
import type { DecisionContext } from '../decision.ts'
import { directoryOf } from '../directories.ts'
import type { BrokerRegistration } from '../image.ts'
import type { LocatedPartition } from '../partition-index.ts'
import { partitionsIn, partitionsOn } from '../partition-index.ts'
import { changesForBroker } from '../partitions/partition-changes.ts'
import type { MetadataRecord } from '../records.ts'
import { brokerChange } from '../records.ts'

/** Every node applies the changes of one step within one event-loop tick. */
export const CHANGES_PER_SHUTDOWN_STEP_MAX = 500

/**
 * Removes the broker from all ISRs and leaderships. This is always safe because new leader epochs fence the old leader.
 */
export function fenceBroker(
  context: DecisionContext,
  broker: BrokerRegistration,
  transition?: 'times-out',
): MetadataRecord[] {
  const fenced = broker.fenced ? [] : [brokerChange(broker, { fenced: true })]
  return [...leavePartitions(context, broker, transition), ...fenced]
}

/**
 * Removes the broker from some of its ISRs, and starts the handover of some of its leaderships. Each of its heartbeats
 * takes another step, and it keeps serving the partitions that have not moved yet. The first step marks the broker, so
 * that it rejoins no ISR.
 */
export function continueControlledShutdown(context: DecisionContext, broker: BrokerRegistration): MetadataRecord[] {
  const marked = broker.inControlledShutdown ? [] : [brokerChange(broker, { inControlledShutdown: true })]
  return [...leavePartitions(context, broker, 'shuts-down', CHANGES_PER_SHUTDOWN_STEP_MAX), ...marked]
}

/** Unfences the broker and elects it as leader of the leaderless partitions for which it is eligible. */
export function unfenceBroker(context: DecisionContext, broker: BrokerRegistration): MetadataRecord[] {
  const waiting = leaderlessPartitionsOn(context, broker)
  return [
    brokerChange(broker, { fenced: false }),
    ...changesForBroker(context, waiting, { brokerId: broker.id, transition: 'returns' }),
  ]
}

/** Handles an unclean shutdown (KIP-966): the broker's previous process may have lost acknowledged records. */
export function excludeAfterUncleanStop(context: DecisionContext, brokerId: NodeId): MetadataRecord[] {
  const trusted = partitionsOn(context.image, brokerId).filter(({ registration }) => {
    return registration.isr.includes(brokerId) || registration.elr.includes(brokerId)
  })
  return changesForBroker(context, trusted, { brokerId, transition: 'stopped-uncleanly' })
}

/**
 * Handles a failed log directory (KIP-858). Its replicas leave the ISR as if the broker were fenced. They keep their
 * ELR status, because a disk that comes back still has its data.
 */
export function loseDirectory(context: DecisionContext, broker: BrokerRegistration, directory: Uuid): MetadataRecord[] {
  const inSync = partitionsOn(context.image, broker.id).filter(({ registration }) => {
    return registration.isr.includes(broker.id) && directoryOf(registration, broker.id) === directory
  })
  return changesForBroker(context, inSync, { brokerId: broker.id, transition: 'leaves' })
}

function leavePartitions(
  context: DecisionContext,
  broker: BrokerRegistration,
  transition: 'shuts-down' | 'leaves' | 'times-out' = 'leaves',
  changesMax = Infinity,
): MetadataRecord[] {
  const inSync = partitionsOn(context.image, broker.id).filter(({ registration }) =>
    registration.isr.includes(broker.id),
  )
  return changesForBroker(context, inSync, { brokerId: broker.id, transition }, changesMax)
}

function leaderlessPartitionsOn({ image }: DecisionContext, broker: BrokerRegistration): Iterable<LocatedPartition> {
  return partitionsIn(image, image.index.leaderless).filter(({ registration }) =>
    registration.replicas.includes(broker.id),
  )
}
