import type { Terminal } from '../../tool.ts'
import type { IndexFaults } from './index-faults.ts'
import type { RecordParser } from './record-parser.ts'

/** What the command line asks of every file. */
export interface DumpGiven {
  readonly terminal: Terminal
  /** Records are looked at one by one. */
  readonly isDeep: boolean
  readonly isPrinted: boolean
  readonly skipsMetadata: boolean
  readonly bytesMax: number
  readonly batchBytesMax: number
  readonly onlyChecksSanity: boolean
  readonly onlyVerifies: boolean
  readonly parse: RecordParser
  /** Batches whose records cannot be read, a sentence each. Those behind them are dumped all the same. */
  readonly unreadable: string[]
  /** Offsets that do not follow each other. */
  readonly gaps: IndexFaults
  /** Entries of an offset index that name another batch than the one that they point to. */
  readonly mismatches: IndexFaults
  readonly timeFaults: {
    readonly wrongTime: IndexFaults
    readonly wrongOrder: IndexFaults
    readonly notFound: IndexFaults
  }
}
