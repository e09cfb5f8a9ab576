/** Mutants of reading and transferring records, and of confirming their erasure. */
import type { Mutant } from './mutant.ts'

const RECORDS = 'packages/features/records/src'
const MANAGER = 'packages/storage/src/manager'

export const recordMutants: readonly Mutant[] = [
  {
    name: 'an export ends silently at the high watermark of a lagging leader',
    file: `${RECORDS}/scan/range-reader.ts`,
    find: 'if (!isWhole) return this.#end',
    replace: 'return this.#end',
    test: `${RECORDS}/scan/record-scan.test.ts`,
    title: 'a whole scan waits for the high watermark of a new leader',
  },
  {
    name: 'a backward scan skips the records that did not fit into its buffer',
    file: `${RECORDS}/scan/range-reader.ts`,
    find: '[kept[dropped]!.offset, kept.slice(dropped)]',
    replace: '[start, kept.slice(dropped)]',
    test: `${RECORDS}/scan/range-reader.test.ts`,
    title: 'reads every record once',
  },
  {
    name: 'a scan skips a large record that it has dropped from its buffer',
    file: `${RECORDS}/scan/range-reader.ts`,
    find: '    else this.#start = this.position\n',
    replace: '',
    test: `${RECORDS}/scan/record-scan.test.ts`,
    title: 'merges large records once each',
  },
  {
    name: 'an imported tombstone reaches only one of the partitions that have its key',
    file: `${RECORDS}/transfer/write-records.ts`,
    find: 'router.partitionsOf(key).map(',
    replace: 'router.partitionsOf(key).slice(0, 1).map(',
    test: 'packages/kavka/src/commands/transfer/transfer.test.ts',
    title: 'reaches every partition that has its key',
  },
  {
    name: 'an erasure is confirmed before the log is compacted',
    file: `${MANAGER}/requested-compactions.ts`,
    find: 'Math.max(log.logStartOffset, log.cleaner.cleanedEndOffset ?? 0) < endOffset',
    replace: 'false',
    test: `${MANAGER}/requested-compactions.test.ts`,
    title: 'waits for the tombstone, the compaction and the removal',
  },
  {
    name: 'an erasure is confirmed while the replaced segments exist',
    file: `${MANAGER}/requested-compactions.ts`,
    find: "parseSegmentFile(name)?.state === '.deleted'",
    replace: 'false',
    test: `${MANAGER}/requested-compactions.test.ts`,
    title: 'waits for the tombstone, the compaction and the removal',
  },
  {
    name: 'an erasure is confirmed while a journal holds the records',
    file: `${MANAGER}/requested-compactions.ts`,
    find: 'journal.frames.oldest < frames[index]!',
    replace: 'false',
    test: `${MANAGER}/requested-compactions.test.ts`,
    title: 'waits for the journal of every log directory',
  },
  {
    name: 'an erasure ignores the records that a move has written to a journal',
    file: `${MANAGER}/requested-compactions.ts`,
    find: '      this.#journalMarks.delete(id)\n',
    replace: '',
    test: `${MANAGER}/requested-compactions.test.ts`,
    title: 'waits for the journal of every log directory',
  },
]
