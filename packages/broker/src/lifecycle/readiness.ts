/**
 * Computes the `/readyz` result. Rolling restarts wait for this result, so a restarted node is ready only when its
 * replicas have rejoined the ISR. Stopping the next node earlier could put partitions under `min.insync.replicas`. The
 * node must also be reachable, because it inherits leaderships from the next node. Once the node is ready, neither
 * condition affects readiness, so that high load cannot remove all nodes from a load balancer.
 */
import { degradationOf, isUnreachableHold } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { describeSymptom } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import type { BrokerLifecycle } from './broker-lifecycle.ts'

/** `reasons` is empty if the node is ready. */
export interface Readiness {
  readonly ready: boolean
  readonly reasons: readonly string[]
}

export interface ReadinessSource {
  readonly nodeId: NodeId
  hasActiveController(): boolean
  image(): MetadataImage
  /** The error of the latest handshake with a controller, or null. */
  controllerFailure(): string | null
  /** Whether this controller is adding itself to the voters. The quorum may not survive another restart until then. */
  isJoiningQuorum(): boolean
  /** The reasons why this broker cannot replicate, such as a hung disk. */
  replicationProblems(): readonly string[]
  /** Returns null if the node has no broker role. */
  lifecycle(): Pick<BrokerLifecycle, 'brokerEpoch' | 'isFenced' | 'state' | 'leadershipHold'> | null
}

export class ReadinessProbe {
  readonly #source: ReadinessSource
  #wasInSync = false

  constructor(source: ReadinessSource) {
    this.#source = source
  }

  ask(): Readiness {
    const reasons = [...this.#ofController(), ...this.#ofBroker(), ...this.#source.replicationProblems()]
    return { ready: reasons.length === 0, reasons }
  }

  /** Whether this broker is in sync, and would be ready if the other brokers could connect to it. */
  awaitsOnlyConnections(): boolean {
    const { ready, reasons } = this.ask()
    return !ready && reasons.every(isUnreachableHold)
  }

  #ofController(): readonly string[] {
    if (this.#source.hasActiveController())
      return this.#source.isJoiningQuorum() ? ['this controller has not joined the voters yet'] : []
    const failure = this.#source.controllerFailure()
    return ['no active controller is known', ...(failure === null ? [] : [failure])]
  }

  #ofBroker(): readonly string[] {
    const lifecycle = this.#source.lifecycle()
    if (lifecycle === null) return []
    const reasons: string[] = []
    if (lifecycle.brokerEpoch < 0) reasons.push('not registered with the controller')
    else if (lifecycle.isFenced) reasons.push('fenced: not caught up with the metadata yet')
    if (lifecycle.state !== 'running') reasons.push(`broker state is ${lifecycle.state}`)
    return reasons.length > 0 ? reasons : this.#ofReplicas(lifecycle.leadershipHold)
  }

  #ofReplicas(leadershipHold: string | null): readonly string[] {
    if (this.#wasInSync) return []
    const behind = replicasBehind(this.#source.image(), this.#source.nodeId)
    const degradation = degradationOf(this.#source.image(), this.#source.nodeId)
    if (behind > 0 && degradation?.isDemoted === true) return [`demoted: ${describeSymptom(degradation)}`]
    if (behind > 0) return [`${behind} ${behind === 1 ? 'replica is' : 'replicas are'} not in sync yet`]
    if (leadershipHold !== null) return [leadershipHold]
    this.#wasInSync = true
    return []
  }
}

/**
 * Counts a broker's replicas that have a leader but are not in the ISR. Replicas being added by a reassignment are
 * excluded, because they can take hours and availability does not depend on them.
 */
export function replicasBehind({ topics }: MetadataImage, id: NodeId, countMax = Infinity): number {
  let count = 0
  for (const { partitions } of topics.byId.values()) {
    for (const { replicas, isr, addingReplicas, leader } of partitions) {
      if (leader !== null && replicas.includes(id) && !isr.includes(id) && !addingReplicas.includes(id)) count++
    }
    if (count >= countMax) return countMax
  }
  return count
}
