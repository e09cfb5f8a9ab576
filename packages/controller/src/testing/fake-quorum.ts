/** A fake quorum whose leadership and commits are controlled by the test. */
import { assert, failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import type { LeaderEpoch, NodeId, Offset } from '@kavka/protocol'
import type { AcceptedProposals, ProposalError, QuorumState, QuorumStateMachine } from '../quorum/driver-contract.ts'
import type { Entry } from '../raft/messages.ts'

export class FakeQuorum {
  readonly log: Entry[] = []
  #committedEnd = 0
  #epoch = 0 as LeaderEpoch
  #leaderId: NodeId | null = null
  /**
   * If true, proposals are rejected, as they are when the driver's proposal limit is reached. Set this only while a
   * proposal is uncommitted.
   */
  refuses = false
  appends = 0
  /** Wall-clock times of the other voters' last fetches. If empty, this node is the only voter. */
  otherFetchesMs: readonly number[] = []
  /** Resolves when all nodes know what is committed. */
  spread: Promise<void> = Promise.resolve()
  readonly #nodeId: NodeId
  readonly #machine: QuorumStateMachine

  constructor(nodeId: NodeId, machine: QuorumStateMachine) {
    this.#nodeId = nodeId
    this.#machine = machine
  }

  get state(): QuorumState {
    return {
      kind: this.#leaderId === this.#nodeId ? 'leader' : 'follower',
      epoch: this.#epoch,
      leaderId: this.#leaderId,
      highWatermark: this.#committedEnd as Offset,
      logEndOffset: this.log.length as Offset,
      voterIds: [this.#nodeId, ...this.otherFetchesMs.map((_, index) => (900 + index) as NodeId)],
      votersRecord: null,
      voters: [
        {
          nodeId: this.#nodeId,
          directoryId: null,
          logEndOffset: this.log.length as Offset,
          lastFetchMs: 5,
          lastCaughtUpMs: 4,
        },
        ...this.otherFetchesMs.map((lastFetchMs, index) => {
          return {
            nodeId: (900 + index) as NodeId,
            directoryId: null,
            logEndOffset: 0 as Offset,
            lastFetchMs,
            lastCaughtUpMs: lastFetchMs,
          }
        }),
      ],
      observers: [],
    }
  }

  get role(): QuorumState {
    return this.state
  }

  get logEndOffset(): Offset {
    return this.log.length as Offset
  }

  append(epoch: LeaderEpoch, payloads: readonly Uint8Array[]): Result<AcceptedProposals, ProposalError> {
    if (this.refuses) return failure('too-many-pending')
    if (this.#leaderId !== this.#nodeId || epoch !== this.#epoch) return failure('not-leader')
    this.appends++
    const baseOffset = this.log.length as Offset
    for (const payload of payloads) this.#push('data', payload)
    return success({ baseOffset, epoch, committed: new Promise(() => {}) })
  }

  appendVoters(): never {
    throw new Error('the fake quorum is static')
  }

  knownEverywhere(): Promise<void> {
    return this.spread
  }

  /** Becomes the leader and appends the leader-change entry without committing it. */
  lead(): void {
    this.#setRole(this.#nodeId)
    this.#push('leader-change', new Uint8Array(4))
  }

  /** Follows another leader and discards uncommitted entries. */
  resign(): void {
    this.follow(this.role.leaderId! + 1)
  }

  follow(leaderId: number): void {
    this.#setRole(leaderId as NodeId)
    this.log.length = this.#committedEnd
  }

  commit(end = this.log.length): void {
    assert(end <= this.log.length, 'committed beyond the log')
    const entries = this.log.slice(this.#committedEnd, end)
    this.#committedEnd = end
    this.#machine.onCommitted(entries)
  }

  #setRole(leaderId: NodeId): void {
    this.#epoch = (this.#epoch + 1) as LeaderEpoch
    this.#leaderId = leaderId
    this.#machine.onRoleChange({ kind: this.state.kind, epoch: this.#epoch, leaderId })
  }

  #push(kind: Entry['kind'], payload: Uint8Array): void {
    this.log.push({ offset: this.log.length as Offset, epoch: this.#epoch, kind, payload })
  }
}
