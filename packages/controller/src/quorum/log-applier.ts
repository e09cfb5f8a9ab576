/**
 * Passes committed entries and the leader's snapshots to the state machine, and takes snapshots of it. Taking or
 * loading a snapshot of a million partitions needs seconds. Both run in time slices, so that the node keeps fetching
 * and sending heartbeats.
 */
import { SlicedJob } from '@kavka/kernel'
import type { Logger, Scheduler } from '@kavka/kernel'
import type { Entry } from '../raft/messages.ts'
import type { RaftCore } from '../raft/raft-core.ts'
import type { Snapshot } from '../raft/ready.ts'
import type { QuorumStateMachine } from './driver-contract.ts'
import type { Proposals } from './proposals.ts'
import { SnapshotSchedule } from './snapshot-schedule.ts'
import type { SnapshotScheduleOptions } from './snapshot-schedule.ts'

/** Replaying this many bytes of entries takes a few milliseconds. */
export const BACKLOG_BYTES_PER_SLICE = 64 * 1024
const JOINED_BYTES_PER_SLICE = 4 * 1024 * 1024
/** Each step takes a few milliseconds. */
const SLICES = { stepsMax: 1, pauseMs: 1 }

interface LogApplierDependencies {
  readonly core: RaftCore
  readonly stateMachine: QuorumStateMachine
  readonly proposals: Proposals
  readonly scheduler: Scheduler
  readonly logger: Logger
  /** Runs a time slice and handles its exceptions. */
  readonly guarded: (slice: () => void) => void
  /** Asks the driver to process the core's output. */
  readonly schedulePump: () => void
}

export class LogApplier {
  readonly #deps: LogApplierDependencies
  readonly #schedule: SnapshotSchedule
  readonly #taking: SlicedJob
  readonly #loading: SlicedJob

  constructor(options: SnapshotScheduleOptions, dependencies: LogApplierDependencies) {
    const { scheduler, guarded, schedulePump } = dependencies
    this.#deps = dependencies
    this.#schedule = new SnapshotSchedule(options)
    this.#schedule.restart(scheduler.monotonicMs())
    this.#taking = new SlicedJob(scheduler, { ...SLICES, priority: 'background', guarded })
    this.#loading = new SlicedJob(scheduler, {
      ...SLICES,
      priority: 'urgent',
      guarded: (slice) => {
        guarded(slice)
        if (!this.isLoading) schedulePump()
      },
    })
  }

  /** While this is true, the driver must leave committed entries in the core. The load ends by applying them. */
  get isLoading(): boolean {
    return this.#loading.isPending
  }

  apply(committed: readonly Entry[]): void {
    if (committed.length === 0) return
    const { core, stateMachine, proposals, scheduler } = this.#deps
    const first = committed[0]!.offset
    stateMachine.onCommitted(committed)
    proposals.settleBelow(
      core.appliedOffset,
      (offset) => committed[offset - first]?.epoch ?? null,
      scheduler.monotonicMs(),
    )
    this.#schedule.applied(committed)
    if (core.appliedOffset < core.highWatermark || this.#taking.isPending) return
    if (this.#deps.stateMachine.canSnapshot?.() === false) return
    if (this.#schedule.isDue(scheduler.monotonicMs())) this.#taking.start(this.#takeSnapshot())
  }

  /** Abandons any older snapshot that is being taken or loaded. A small snapshot is loaded before this returns. */
  load(snapshot: Snapshot): void {
    this.#taking.cancel()
    this.#loading.start(this.#loadAndCatchUp(snapshot))
  }

  stop(): void {
    this.#taking.cancel()
    this.#loading.cancel()
  }

  *#loadAndCatchUp({ bytes, offset, epoch }: Snapshot): Generator<void> {
    const { core, stateMachine, scheduler, logger } = this.#deps
    logger.info({ offset, epoch }, 'Loading a snapshot from the leader')
    yield* stateMachine.loadSnapshot(bytes, offset, epoch)
    this.#schedule.restart(scheduler.monotonicMs())
    // The core has meanwhile fetched the whole log after the snapshot, which can also take seconds to replay.
    while (core.appliedOffset < core.highWatermark) {
      yield
      this.apply(core.takeCommitted(BACKLOG_BYTES_PER_SLICE))
    }
  }

  *#takeSnapshot(): Generator<void> {
    const { core, stateMachine, scheduler, logger, schedulePump } = this.#deps
    const offset = core.appliedOffset
    this.#schedule.restart(scheduler.monotonicMs())
    const chunks: Uint8Array[] = []
    // A snapshot of one chunk needs no pause.
    for (const chunk of stateMachine.snapshotState()) if (chunks.push(chunk) > 1) yield
    const bytes = yield* joined(chunks)
    // The core may have just received a newer snapshot from the leader.
    if (offset <= core.snapshotOffset) return
    logger.info({ offset, bytes: bytes.length }, 'Took a snapshot of the metadata')
    core.snapshotTaken(offset, bytes)
    schedulePump()
  }
}

function* joined(chunks: readonly Uint8Array[]): Generator<void, Uint8Array> {
  const bytes = Buffer.allocUnsafe(chunks.reduce((sum, { length }) => sum + length, 0))
  let position = 0
  let sliceStart = 0
  for (const chunk of chunks) {
    if (position - sliceStart >= JOINED_BYTES_PER_SLICE) {
      yield
      sliceStart = position
    }
    bytes.set(chunk, position)
    position += chunk.length
  }
  return bytes
}
