/** Owns the leader epochs of one log and their checkpoint file. */
import type { FileSystem } from '@kavka/kernel'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { EpochEndOffset } from '../../partition-log.ts'
import type { EpochStart } from '../../files/checkpoint-text.ts'
import { LeaderEpochFile } from '../epochs/leader-epoch-file.ts'
import type { LeaderEpochs } from '../epochs/leader-epochs.ts'

export class StoredEpochs {
  readonly #epochs: LeaderEpochs
  readonly #fs: FileSystem
  #file: LeaderEpochFile
  /** True if the epochs differ from the file. */
  #isDirty: boolean

  constructor(
    loaded: { readonly epochs: LeaderEpochs; readonly epochsChanged: boolean },
    directory: string,
    fs: FileSystem,
  ) {
    this.#epochs = loaded.epochs
    this.#isDirty = loaded.epochsChanged
    this.#fs = fs
    this.#file = new LeaderEpochFile(directory, { fs })
  }

  get entries(): readonly EpochStart[] {
    return this.#epochs.entries
  }

  get latest(): LeaderEpoch | null {
    return this.#epochs.latest
  }

  /** Returns null for an offset below the history. */
  epochOf(offset: number): LeaderEpoch | null {
    return this.#epochs.epochOf(offset as Offset)
  }

  /** Returns the first known epoch for an offset below the history, and 0 without a history. */
  epochAt(offset: number): number {
    return this.epochOf(offset) ?? this.entries[0]?.epoch ?? 0
  }

  endOffsetFor(epoch: LeaderEpoch, logEndOffset: Offset): EpochEndOffset | null {
    return this.#epochs.endOffsetFor(epoch, logEndOffset)
  }

  assign(epoch: number, startOffset: number): void {
    if (this.#epochs.assign(epoch as LeaderEpoch, startOffset as Offset)) this.#isDirty = true
  }

  dropBelow(startOffset: number): void {
    if (this.#epochs.truncateFromStart(startOffset as Offset)) this.#isDirty = true
  }

  dropFrom(endOffset: number): void {
    if (this.#epochs.truncateFromEnd(endOffset as Offset)) this.#isDirty = true
  }

  clear(): void {
    this.#epochs.clear()
    this.#isDirty = true
  }

  /** Durably writes the epochs if they have changed. */
  write(): void {
    if (!this.#isDirty) return
    this.#file.write(this.entries)
    this.#isDirty = false
  }

  /** Like `write`, without blocking the event loop. */
  async writeInBackground(): Promise<void> {
    if (!this.#isDirty) return
    this.#isDirty = false
    await this.#file.writeInBackground(this.entries)
  }

  /** For a clean close. Epochs without records are omitted, because the next startup drops them. */
  complete(logEndOffset: number): Promise<void> {
    return this.#file.complete(this.entries.filter(({ startOffset }) => startOffset < logEndOffset))
  }

  relocate(directory: string): void {
    this.#file = new LeaderEpochFile(directory, { fs: this.#fs })
  }
}
