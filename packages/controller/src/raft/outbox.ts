/**
 * Orders the core's outgoing messages and disk writes. It enforces the rule "durable before sent": a message is held
 * until the state that the message guarantees is on disk.
 */
import { assert } from '@kavka/kernel'
import type { RaftMessage } from './messages.ts'
import type { LogWrite, RaftLog } from './raft-log.ts'
import type { HardState, Snapshot, Write } from './ready.ts'

/**
 * `hint` means that only the leader ID changed. That change is included in the next write but does not trigger a write.
 */
type Dirtiness = 'clean' | 'hint' | 'changed'

export class Outbox {
  #messages: RaftMessage[] = []
  /** Messages that promise durability. They are sent after the next write, or when nothing remains to be written. */
  #held: RaftMessage[] = []
  #hardState: HardState
  #dirtiness: Dirtiness = 'clean'
  #snapshot: Snapshot | null = null
  #snapshotToInstall: Snapshot | null = null
  #writeInFlight: { readonly id: number; readonly dirtiness: Dirtiness } | null = null
  #nextWriteId = 1

  constructor(hardState: HardState) {
    this.#hardState = hardState
  }

  send(message: RaftMessage): void {
    if (isPromise(message) || !this.hardStateIsDurable) this.#held.push(message)
    else this.#messages.push(message)
  }

  /** Whether the current epoch and vote are on disk. */
  get hardStateIsDurable(): boolean {
    return this.#dirtiness !== 'changed' && this.#writeInFlight?.dirtiness !== 'changed'
  }

  setHardState(hardState: HardState): void {
    const before = this.#hardState
    assert(hardState.epoch >= before.epoch, 'the epoch must not decrease', { from: before.epoch, to: hardState.epoch })
    if (hardState.epoch === before.epoch) {
      assert(before.votedFor === null || hardState.votedFor === before.votedFor, 'a node must vote only once per epoch')
    }
    const changed = hardState.epoch !== before.epoch || hardState.votedFor !== before.votedFor
    this.#hardState = hardState
    if (changed) this.#dirtiness = 'changed'
    else if (hardState.leaderId !== before.leaderId && this.#dirtiness === 'clean') this.#dirtiness = 'hint'
  }

  /** A snapshot that this node took. */
  keepSnapshot(snapshot: Snapshot): void {
    this.#snapshot = snapshot
  }

  /** A snapshot that came from the leader. */
  installSnapshot(snapshot: Snapshot): void {
    this.#snapshot = snapshot
    this.#snapshotToInstall = snapshot
  }

  get hasSnapshotToInstall(): boolean {
    return this.#snapshotToInstall !== null
  }

  takeSnapshotToInstall(): Snapshot | null {
    const snapshot = this.#snapshotToInstall
    this.#snapshotToInstall = null
    return snapshot
  }

  /**
   * Returns the next write, unless a write is already in flight. Also returns the messages to send before and after
   * that write.
   */
  take(log: RaftLog): {
    readonly messages: readonly RaftMessage[]
    readonly write: Write | null
    readonly messagesAfterSync: readonly RaftMessage[]
  } {
    const write = this.#writeInFlight === null ? this.#takeWrite(log) : null
    const messages = this.#messages
    this.#messages = []
    if (this.#writeInFlight !== null && write === null) return { messages, write, messagesAfterSync: [] }
    const held = this.#held
    this.#held = []
    if (write === null) return { messages: messages.concat(held), write, messagesAfterSync: [] }
    return { messages, write, messagesAfterSync: held }
  }

  writeDone(id: number): void {
    assert(this.#writeInFlight?.id === id, 'not the write in flight', { id, inFlight: this.#writeInFlight?.id })
    this.#writeInFlight = null
  }

  #takeWrite(log: RaftLog): Write | null {
    const logWrite = log.takeWrite()
    if (logWrite === null && this.#snapshot === null && this.#dirtiness !== 'changed') return null
    const write = this.#compose(logWrite)
    this.#writeInFlight = { id: write.id, dirtiness: this.#dirtiness }
    this.#snapshot = null
    this.#dirtiness = 'clean'
    return write
  }

  #compose(logWrite: LogWrite | null): Write {
    return {
      id: this.#nextWriteId++,
      hardState: this.#dirtiness === 'clean' ? null : this.#hardState,
      snapshot: this.#snapshot,
      logStart: logWrite?.logStart ?? null,
      truncateTo: logWrite?.truncateTo ?? null,
      entries: logWrite?.entries ?? [],
    }
  }
}

/** A vote request implies the sender's own vote. A fetch promises that everything below its offset is synced. */
function isPromise(message: RaftMessage): boolean {
  switch (message.kind) {
    case 'vote-request':
      return message.phase === 'vote'
    case 'vote-response':
      return message.phase === 'vote' && message.granted
    case 'fetch-request':
    case 'fetch-snapshot-request':
      return true
    case 'begin-quorum-epoch':
    case 'begin-quorum-epoch-response':
    case 'end-quorum-epoch':
    case 'fetch-response':
    case 'fetch-snapshot-response':
      return false
  }
}
