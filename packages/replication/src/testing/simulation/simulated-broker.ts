/** One incarnation of a broker: a real replica manager with real logs. After a crash it handles no events. */
import type { ControllerChannel, MetadataImage } from '@kavka/controller'
import { emptyImage } from '@kavka/controller'
import { silentLogger } from '@kavka/kernel'
import type { Random, Scheduler } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { LogManager } from '@kavka/storage'
import type { ReadReplica, ReplicationTransport } from '../../ports.ts'
import { ReplicaManagerShell } from '../../replica-manager.ts'
import { NO_LINEAGE_RULES } from '../../feature-ports.ts'
import type { LineageRules } from '../../feature-ports.ts'
import type { ReplicationThrottles } from '../../streams/replication-throttle.ts'
import { changesBetween, LISTENER } from './model-controller.ts'
import type { LogsOptions, SimulatedDisk } from './simulated-disk.ts'

export interface SimulatedBrokerOptions extends LogsOptions {
  readonly replicaLagTimeMsMax: number
  readonly frameBytesMax?: number
  readonly replicaSelector?: 'leader' | 'rack-aware'
  readonly lineageRules?: LineageRules | undefined
  readonly throttles?: ReplicationThrottles
}

export interface SimulatedBrokerDependencies {
  readonly scheduler: Scheduler
  readonly random: Random
  readonly transport: ReplicationTransport
  readonly controller: ControllerChannel
  readonly disk: SimulatedDisk
  readonly readReplica: ReadReplica
  /** Called once the logs are open. Returns the broker epoch. */
  readonly register: () => number
  readonly afterEvent: () => void
}

export class SimulatedBroker {
  readonly id: NodeId
  readonly disk: SimulatedDisk
  readonly logs: LogManager
  readonly manager: ReplicaManagerShell
  readonly #life: { isAlive: boolean }
  #image: MetadataImage = emptyImage

  static async open(options: SimulatedBrokerOptions, dependencies: SimulatedBrokerDependencies) {
    const life = { isAlive: true }
    const scheduler = whileAlive(life, dependencies)
    const logs = await dependencies.disk.openLogs(options, scheduler)
    return new SimulatedBroker(options, { ...dependencies, scheduler }, logs, life)
  }

  private constructor(
    options: SimulatedBrokerOptions,
    { scheduler, random, transport, controller, disk, readReplica, register }: SimulatedBrokerDependencies,
    logs: LogManager,
    life: { isAlive: boolean },
  ) {
    this.id = options.id
    this.disk = disk
    this.logs = logs
    this.#life = life
    const brokerEpoch = register()
    const { frameBytesMax = 2 ** 20 } = options
    this.manager = new ReplicaManagerShell(
      {
        nodeId: options.id,
        clusterId: 'simulated',
        interBrokerListener: LISTENER,
        rack: `rack-${options.id}`,
        replicaLagTimeMsMax: options.replicaLagTimeMsMax,
        fetchBytesMax: 55 * 2 ** 20,
        replicaFrameBytesMax: frameBytesMax,
        replicaBacklogFrameBytesMax: 2 * frameBytesMax,
        replicaFramesInFlightMax: 3,
        replicaBackoff: { delayMsMin: 20, delayMsMax: 1000 },
        replicaSelector: options.replicaSelector ?? 'leader',
        controllerRequestTimeoutMs: 1000,
        parkedMax: 10_000,
      },
      {
        logs,
        readReplica,
        transport,
        controller: this.#guarded(controller),
        scheduler,
        random,
        logger: silentLogger,
        brokerEpoch: () => brokerEpoch,
        logConfigOf: () => options.logConfig,
        lineageRules: options.lineageRules ?? NO_LINEAGE_RULES,
        ...(options.throttles === undefined ? {} : { throttles: options.throttles }),
      },
    )
  }

  get isAlive(): boolean {
    return this.#life.isAlive
  }

  get image(): MetadataImage {
    return this.#image
  }

  publish(image: MetadataImage): void {
    if (!this.isAlive || image.offset <= this.#image.offset) return
    const previous = this.#image
    this.#image = image
    this.manager.publish(image, changesBetween(previous, image), previous)
  }

  /** Simulates a power failure. With `random`, a part of the unsynced writes survives. */
  crash(random?: Random): void {
    this.#life.isAlive = false
    this.disk.crash(random)
  }

  /** Drops responses that arrive after a crash. */
  #guarded(controller: ControllerChannel): ControllerChannel {
    return {
      request: (request, timeoutMs) =>
        new Promise((resolve) => {
          void controller.request(request, timeoutMs).then((reply) => {
            if (this.isAlive) resolve(reply)
          })
        }),
      openSession: (session, onClosed) => controller.openSession(session, onClosed),
    }
  }
}

function whileAlive(life: { isAlive: boolean }, { scheduler, afterEvent }: SimulatedBrokerDependencies): Scheduler {
  const guard = (callback: () => void) => () => {
    if (!life.isAlive) return
    callback()
    afterEvent()
  }
  return {
    wallMs: () => scheduler.wallMs(),
    monotonicMs: () => scheduler.monotonicMs(),
    after: (delayMs, callback) => scheduler.after(delayMs, guard(callback)),
    soon: (callback) => scheduler.soon(guard(callback)),
  }
}
