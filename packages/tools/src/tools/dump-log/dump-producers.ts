import { readFileSync } from 'node:fs'
import { crc32c, int64At } from '@kavka/protocol'
import type { Terminal } from '../../tool.ts'

const CONTENT_POSITION = 6
const ENTRIES_POSITION = 10
const ENTRY_BYTES = 46
const ABORTED_BYTES = 34
const SEQUENCES = 2 ** 31

/** Dumps a `.snapshot` file, which holds the last batch of each producer, or up to five in a tiered log. */
export function dumpProducerSnapshot(path: string, terminal: Terminal): void {
  const bytes = readFileSync(path)
  const isValid = bytes.length >= ENTRIES_POSITION && crc32c(bytes.subarray(CONTENT_POSITION)) === bytes.readUInt32BE(2)
  if (!isValid) {
    terminal.err(`Snapshot is corrupt (CRC is no longer valid). ${path}\n`)
    return
  }
  for (let at = ENTRIES_POSITION; at + ENTRY_BYTES <= bytes.length; at += ENTRY_BYTES)
    terminal.out(`${describeProducer(bytes, at)}\n`)
}

function describeProducer(bytes: Buffer, at: number): string {
  const [lastSequence, lastOffset] = [bytes.readInt32BE(at + 10), int64At(bytes, at + 14)]
  const [offsetDelta, timestamp] = [bytes.readInt32BE(at + 22), int64At(bytes, at + 26)]
  const producer = `producerId: ${int64At(bytes, at)} producerEpoch: ${bytes.readInt16BE(at + 8)} coordinatorEpoch: ${bytes.readInt32BE(at + 34)} `
  const transactionStart = int64At(bytes, at + 38)
  const state = `currentTxnFirstOffset: ${transactionStart < 0 ? 'OptionalLong.empty' : `OptionalLong[${transactionStart}]`} lastTimestamp: ${timestamp}`
  if (lastOffset < 0) return producer + state
  const firstSequence = (lastSequence - offsetDelta + SEQUENCES) % SEQUENCES
  return `${producer}${state} firstSequence: ${firstSequence} lastSequence: ${lastSequence} lastOffset: ${lastOffset} offsetDelta: ${offsetDelta} timestamp: ${timestamp}`
}

/** Dumps a `.txnindex` file, which lists aborted transactions. */
export function dumpTransactionIndex(path: string, terminal: Terminal): void {
  const bytes = readFileSync(path)
  for (let at = 0; at + ABORTED_BYTES <= bytes.length; at += ABORTED_BYTES) {
    const [producerId, firstOffset, lastOffset, lastStableOffset] = [2, 10, 18, 26].map((position) =>
      int64At(bytes, at + position),
    )
    terminal.out(
      `version: ${bytes.readInt16BE(at)} producerId: ${producerId} firstOffset: ${firstOffset} lastOffset: ${lastOffset} lastStableOffset: ${lastStableOffset}\n`,
    )
  }
}
