/**
 * Drives one operation on the runner: first the reassignments, then the moves between directories, then the completion.
 * The plan is held only in memory. Another runner plans again from the stored intent and the current assignment.
 */
import type { IndexedImage } from '@kavka/controller'
import { inSlices } from '@kavka/kernel'
import type { NodeId, PlacementOperation, PlacementProgress, PlacementStall, PlacementStep } from '@kavka/protocol'
import { rolesOf } from './broker-roles.ts'
import type { Downtimes, Roles } from './broker-roles.ts'
import { leaveQuorum, sendCommand } from './controller-calls.ts'
import { CopyGauge } from './copy-gauge.ts'
import type { PlacementDependencies } from './dependencies.ts'
import { prepareMoves } from './destinations.ts'
import { DirectoryMoves } from './directory-moves.ts'
import { planDirectoryMoves } from './directory-plan.ts'
import { drainObstacle } from './drain-check.ts'
import { watchVerifications } from './intact-check.ts'
import { copyingIn, isPending, nextMoves } from './next-moves.ts'
import { bottleneckBytesOf, planReassignments } from './operation-plan.ts'
import type { PlanInput, QueuedMove } from './operation-plan.ts'
import { NO_PROGRESS_MS, ProgressMeter } from './progress-meter.ts'
import { nameOf, takeSurvey } from './survey.ts'

/** Failovers and restarts cause short stalls, which are not worth a report. */
const STALL_MS_MIN = 2_000

export class OperationRun {
  readonly id: number
  readonly #deps: PlacementDependencies
  readonly #downtimes: Downtimes
  readonly #gauge: CopyGauge
  readonly #meter = new ProgressMeter()
  /**
   * Each phase balances once. Later plans cover only required moves, so that growing partitions and the user's own
   * reassignments cannot keep the operation running.
   */
  readonly #balances: { brokers: boolean; directories: boolean }
  #queue: readonly QueuedMove[] = []
  #directories: DirectoryMoves | null = null
  /** What the queue was planned for. */
  #premises: string | null = null
  #stalledSinceMs: number | null = null
  #progress: PlacementProgress | null = null

  constructor({ id, type }: PlacementOperation, deps: PlacementDependencies, downtimes: Downtimes) {
    this.id = id
    this.#deps = deps
    this.#downtimes = downtimes
    this.#gauge = new CopyGauge(deps.brokers, deps.scheduler)
    this.#balances = { brokers: type === 'rebalance', directories: type === 'rebalance' }
  }

  get progress(): PlacementProgress | null {
    return this.#progress
  }

  get isStalled(): boolean {
    return this.#stalledSinceMs !== null
  }

  async advance(operation: PlacementOperation): Promise<void> {
    const image = this.#deps.image()
    const downMs = this.#deps.config().kavkaRebalanceBrokerDownMs
    const isAwaited = (id: NodeId): boolean =>
      !operation.brokersDownAtStart.includes(id) && !this.#downtimes.isDownFor(id, downMs)
    const roles = rolesOf(image, operation, isAwaited)
    const disks = Array.from(image.brokers.values(), ({ logDirs }) => logDirs)
    const premises = JSON.stringify([[...roles], disks, operation.mayLoseRacks, operation.brokers])
    const isCurrent = premises === this.#premises
    this.#queue = this.#queue.filter((move) => isPending(image, move))
    if (isCurrent && this.#queue.length + image.placement.moves.size > 0) return this.#reassign(operation, image, roles)
    if (isCurrent && this.#directories !== null && this.#directories.left.length > 0)
      return this.#moveDirectories(operation, this.#directories)
    if (isCurrent) this.#balances.brokers = false
    if (isCurrent && this.#directories !== null) this.#balances.directories = false
    this.#premises = premises
    return this.#plan(operation, roles)
  }

  /** The controller reverts the reassignments of a cancelled operation, but it does not know the directory moves. */
  async cancel(): Promise<void> {
    await this.#directories?.cancel()
  }

  async #plan(goal: PlacementOperation, roles: Roles): Promise<void> {
    const { scheduler, brokers } = this.#deps
    const image = this.#deps.image()
    const survey = await takeSurvey(brokers, image.brokers.keys(), null)
    const inputFor = (balances: boolean): PlanInput => ({
      image,
      goal,
      roles,
      survey,
      scope: balances ? 'balance' : 'required',
    })
    const plan = await inSlices(scheduler, planReassignments(inputFor(this.#balances.brokers)))
    this.#queue = plan.moves
    this.#directories = null
    this.#meter.reset()
    if (plan.moves.length + image.placement.moves.size > 0) return
    if (plan.obstacles.length > 0) return this.#halt(goal, plan.obstacles[0]!)
    const disks = await inSlices(scheduler, planDirectoryMoves(inputFor(this.#balances.directories)))
    const obstacle = plan.leftBehind[0] ?? disks.obstacles[0]
    if (disks.moves.length > 0) this.#directories = new DirectoryMoves(brokers, disks.moves)
    else if (obstacle !== undefined) await this.#halt(goal, obstacle)
    else this.#report(goal, NOTHING_LEFT, await this.#complete(goal))
  }

  /** A user's operation waits for the obstacle to go. An automatic one makes way for the next, but not as completed. */
  async #halt(operation: PlacementOperation, obstacle: PlacementStall): Promise<void> {
    if (!operation.isAutomatic) return this.#report(operation, NOTHING_LEFT, obstacle)
    const failure = await sendCommand(this.#deps, { kind: 'cancel', operationId: this.id })
    if (failure !== null) return this.#report(operation, NOTHING_LEFT, obstacle)
    this.#deps.logger.warn(
      { event: 'placement-incomplete', operationId: this.id, reason: obstacle.reason },
      `Cancelled placement operation ${this.id} (${operation.type}) because it cannot complete: ${obstacle.message}`,
    )
  }

  async #complete({ id, type, brokers, keepsController }: PlacementOperation): Promise<PlacementStall | null> {
    for (const broker of type === 'drain' ? brokers : []) {
      const obstacle = await drainObstacle(this.#deps, broker as NodeId)
      if (obstacle !== null) return obstacle
    }
    for (const broker of type === 'decommission' && !keepsController ? brokers : []) {
      // The user may have recommissioned the broker during the planning.
      const { operation } = this.#deps.image().placement
      if (operation?.id !== id || operation.state !== 'running' || !operation.brokers.includes(broker)) return null
      const failure = await leaveQuorum(this.#deps, broker)
      if (failure !== null) return rejection(failure)
    }
    return rejection(await sendCommand(this.#deps, { kind: 'complete', operationId: id, brokers }))
  }

  async #reassign(operation: PlacementOperation, image: IndexedImage, roles: Roles): Promise<void> {
    const { stall, ...next } = nextMoves(image, this.#queue, roles, this.#deps.config())
    const copying = copyingIn(image)
    const { bytesLeft: copyingBytes, paused } = await this.#gauge.measure(copying)
    const watched = await watchVerifications(this.#deps.brokers, image, copying, this.#throttleOf(operation))
    // A long verification moves no bytes, but it is not a stall.
    if (watched.isVerifying) this.#meter.reset()
    const prepared = await prepareMoves(this.#deps.brokers, image, next.start)
    // A rebuild on the same broker has no earlier state to return to, so it waits for space.
    const starved = paused.map((one) => one.copying.move).filter(({ rebuiltOn }) => rebuiltOn === undefined)
    const [start, abort] = [prepared.start, [...next.abort, ...starved]]
    if (prepared.isPlanOutdated) this.#premises = null
    const hasStep = start.length + abort.length > 0 || copying.length < image.placement.moves.size
    const failure = hasStep ? await this.#step({ start, abort }) : null
    const full = paused[0] === undefined ? null : fullDisk(nameOf(paused[0].copying), paused[0].place)
    const left = {
      moves: this.#queue.length + copying.length,
      inFlight: copying.length,
      bytes: this.#queue.reduce((sum, { bytes }) => sum + bytes, copyingBytes),
      bytesInFlight: Math.max(
        0,
        copying.reduce((sum, { move }) => sum + move.bytes, -copyingBytes),
      ),
      bottleneckBytes: () => bottleneckBytesOf(this.#queue, []) + copyingBytes,
    }
    this.#report(
      operation,
      left,
      rejection(failure) ??
        stall ??
        (copying.length === paused.length + watched.stalls.length
          ? (full ?? watched.stalls[0] ?? prepared.stall)
          : null),
    )
  }

  async #moveDirectories(operation: PlacementOperation, directories: DirectoryMoves): Promise<void> {
    const { kavkaRebalanceMaxConcurrentMoves } = this.#deps.config()
    const { done, inFlight, bytesCopied, stall } = await directories.advance(kavkaRebalanceMaxConcurrentMoves)
    const diskBytesDone = done.reduce((sum, { bytes }) => sum + bytes, 0)
    if (done.length > 0) await this.#step({ diskMovesDone: done.length, diskBytesDone })
    const moves = directories.left
    const bytes = moves.reduce((sum, move) => sum + move.bytes, -bytesCopied)
    const bottleneckBytes = (): number => bottleneckBytesOf([], moves)
    this.#report(
      operation,
      { moves: moves.length, inFlight, bytes, bytesInFlight: bytesCopied, bottleneckBytes },
      stall,
    )
  }

  #throttleOf({ throttleBytesPerSecond }: PlacementOperation): number {
    return throttleBytesPerSecond || this.#deps.config().kavkaRebalanceThrottleBytesPerSecond
  }

  #step(fields: Partial<PlacementStep>): Promise<string | null> {
    const empty = { start: [], abort: [], diskMovesDone: 0, diskBytesDone: 0 }
    return sendCommand(this.#deps, { kind: 'step', operationId: this.id, ...empty, ...fields })
  }

  #report(operation: PlacementOperation, left: Left, cause: PlacementStall | null): void {
    const { scheduler, logger } = this.#deps
    const nowMs = scheduler.monotonicMs()
    if (cause === null) this.#meter.record(nowMs, left.moves, left.bytes)
    else this.#meter.reset()
    const found = cause ?? (this.#meter.isStuck ? NO_PROGRESS : null)
    this.#stalledSinceMs = found === null ? null : (this.#stalledSinceMs ?? nowMs)
    const stall = nowMs - (this.#stalledSinceMs ?? nowMs) >= STALL_MS_MIN ? found : null
    if (stall !== null && stall.message !== this.#progress?.stall?.message) {
      const fields = { event: 'placement-stalled', operationId: this.id, reason: stall.reason }
      logger.warn(fields, `Placement operation ${this.id} (${operation.type}) is stalled: ${stall.message}`)
    }
    const throttle = this.#throttleOf(operation)
    this.#progress = {
      movesLeft: left.moves,
      movesInFlight: left.inFlight,
      bytesLeft: left.bytes,
      bytesInFlight: left.bytesInFlight ?? 0,
      secondsLeft: found === null ? this.#meter.secondsLeft(left.bottleneckBytes() / throttle) : null,
      stall,
    }
  }
}

interface Left {
  readonly moves: number
  readonly inFlight: number
  readonly bytes: number
  readonly bytesInFlight?: number
  /** For the estimate before a rate has been measured. */
  readonly bottleneckBytes: () => number
}

const NOTHING_LEFT: Left = { moves: 0, inFlight: 0, bytes: 0, bottleneckBytes: () => 0 }

const NO_PROGRESS: PlacementStall = {
  reason: 'no-progress',
  message: `The new replicas have not gained on their leaders for ${NO_PROGRESS_MS / 1_000} s. If producers write faster than the throttle, raise it with \`kavka cluster rebalance --set-throttle\`. Otherwise, check the logs of the receiving brokers.`,
}

function fullDisk(partition: string, place: string): PlacementStall {
  const message = `The copy of ${partition} is paused because log directory ${place} is full. Free some space, or add a disk.`
  return { reason: 'no-destination', message }
}

function rejection(message: string | null): PlacementStall | null {
  return message === null ? null : { reason: 'rejected', message }
}
