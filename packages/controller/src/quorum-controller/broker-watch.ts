/**
 * Fast detection of dead brokers. When a liveness stream breaks, the controller probes the broker's port. A refused
 * connection means that the process is gone, and the broker is fenced within milliseconds. Any other result is
 * inconclusive, so the broker stays until its session expires or the pings of `liveness/` lose it.
 */
import type { Logger, Scheduler } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { BrokerSessions } from '../metadata/brokers/broker-sessions.ts'
import { probedEndpoints } from '../metadata/brokers/probed-endpoints.ts'
import type { ListenerSettings } from '../metadata/brokers/probed-endpoints.ts'
import type { BrokerRegistration, MetadataImage } from '../metadata/image.ts'
import type { LivenessProbe } from '../ports.ts'

export interface BrokerWatchDependencies {
  readonly sessions: BrokerSessions
  readonly probe: LivenessProbe
  readonly scheduler: Scheduler
  readonly log: Logger
  /** Null while this controller is not active. */
  readonly image: () => MetadataImage | null
  /** Called when the process of that registration is gone. */
  readonly onDead: (brokerId: NodeId, brokerEpoch: number) => void
}

/**
 * Delays between probes, which repeat until the stream reopens or the connection is refused. A killed process may close
 * its port slightly after its streams, and a live broker reopens its stream soon.
 */
const PROBE_PAUSES_MS: readonly number[] = [0, 20, 50, 100, 250, 500, 1000, 2000]

interface Suspicion {
  readonly brokerId: NodeId
  readonly brokerEpoch: number
}

export class BrokerWatch {
  readonly #listeners: ListenerSettings
  readonly #deps: BrokerWatchDependencies
  /** The latest suspicion for each broker, so that only one probe sequence runs per broker. */
  readonly #suspicions = new Map<NodeId, Suspicion>()
  /**
   * When each broker was last declared dead. If it has returned since, it may have moved, so a refusal counts only at
   * an address that a later lookup has confirmed. A stale address therefore fences a broker at most once.
   */
  readonly #declaredDeadMs = new Map<NodeId, number>()

  constructor(listeners: ListenerSettings, dependencies: BrokerWatchDependencies) {
    this.#listeners = listeners
    this.#deps = dependencies
  }

  /**
   * Call on activation to detect brokers that died with the previous controller without waiting for their session
   * timeout.
   */
  suspectAllWithoutStream(image: MetadataImage): void {
    for (const broker of image.brokers.values()) if (!broker.fenced) this.suspect(broker.id, broker.epoch)
  }

  /** Restarts probing, because an earlier probe sequence may already be in a long backoff. */
  suspect(brokerId: NodeId, brokerEpoch: number): void {
    const suspicion = { brokerId, brokerEpoch }
    if (this.#withoutStream(suspicion) === null) return
    this.#suspicions.set(brokerId, suspicion)
    this.#scheduleProbe(suspicion, 0)
  }

  #scheduleProbe(suspicion: Suspicion, attempt: number): void {
    const pauseMs = PROBE_PAUSES_MS[attempt]
    if (pauseMs === undefined) return this.#clearSuspicion(suspicion)
    this.#deps.scheduler.after(pauseMs, () => {
      const broker = this.#stillSuspect(suspicion)
      if (broker !== null) void this.#probe(suspicion, broker, attempt)
    })
  }

  async #probe(suspicion: Suspicion, broker: BrokerRegistration, attempt: number): Promise<void> {
    const endpoints = probedEndpoints(broker, this.#listeners)
    const { scheduler, probe } = this.#deps
    const addressAgeMsMax = scheduler.monotonicMs() - (this.#declaredDeadMs.get(broker.id) ?? -Infinity)
    const verdicts = await Promise.all(endpoints.map((endpoint) => probe.probe(endpoint, addressAgeMsMax)))
    const isDead = verdicts.length > 0 && verdicts.every((verdict) => verdict === 'refused')
    // During the probe, the broker may have reconnected or re-registered, or this controller may have lost leadership.
    if (this.#stillSuspect(suspicion) === null) return
    if (!isDead) return this.#scheduleProbe(suspicion, attempt + 1)
    this.#clearSuspicion(suspicion)
    this.#declaredDeadMs.set(broker.id, scheduler.monotonicMs())
    this.#deps.log.warn(
      { event: 'broker-unreachable', ...suspicion, endpoints },
      `Fencing broker ${suspicion.brokerId}: its port refuses connections`,
    )
    this.#deps.onDead(suspicion.brokerId, suspicion.brokerEpoch)
  }

  /** Returns null if the broker is no longer a suspect or a newer suspicion replaced this one. */
  #stillSuspect(suspicion: Suspicion): BrokerRegistration | null {
    if (this.#suspicions.get(suspicion.brokerId) !== suspicion) return null
    const broker = this.#withoutStream(suspicion)
    if (broker === null) this.#clearSuspicion(suspicion)
    return broker
  }

  #withoutStream({ brokerId, brokerEpoch }: Suspicion): BrokerRegistration | null {
    const broker = this.#deps.image()?.brokers.get(brokerId)
    const gone = broker === undefined || broker.epoch !== brokerEpoch || broker.fenced
    return gone || this.#deps.sessions.hasStream(brokerId, brokerEpoch) ? null : broker
  }

  #clearSuspicion(suspicion: Suspicion): void {
    if (this.#suspicions.get(suspicion.brokerId) === suspicion) this.#suspicions.delete(suspicion.brokerId)
  }
}
