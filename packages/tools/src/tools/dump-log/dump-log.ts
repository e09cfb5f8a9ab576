import { extname, normalize } from 'node:path'
import { readOptions, requireOptions } from '../../options/option-checks.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import { Exit } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { dumpBatches } from './dump-batches.ts'
import type { DumpContext } from './dump-context.ts'
import { dumpOffsetIndex, dumpTimeIndex } from './dump-indexes.ts'
import { dumpProducerSnapshot, dumpTransactionIndex } from './dump-producers.ts'
import { IndexFaults } from './index-faults.ts'
import { journalWarnings } from './journal-warning.ts'
import { dumpLogOptions } from './options.ts'
import { parseMetadata, parseOffsets, parseShareState, parseTransactions, plainParser } from './record-parser.ts'
import type { RecordParser } from './record-parser.ts'

type Options = ParsedOptions<typeof dumpLogOptions>

const decoderOptions = {
  'offsets-decoder': parseOffsets,
  'transaction-log-decoder': parseTransactions,
  'cluster-metadata-decoder': parseMetadata,
  'share-group-state-decoder': parseShareState,
} as const

/** `kafka-dump-log`: prints the contents of log files written by Kafka or Kavka. */
export function dumpLog(args: readonly string[], terminal: Terminal): number {
  const options = readOptions(
    dumpLogOptions,
    args,
    'This tool helps to parse a log file and dump its contents to the console, useful for debugging a seemingly corrupt log segment.',
    'alone',
  )
  requireOptions(options, 'files')
  const given = contextOf(options, terminal)
  try {
    const files = options.value('files')!.split(',')
    for (const warning of journalWarnings(files)) terminal.err(warning)
    for (const file of files) dumpFile(normalize(file), given)
  } catch (error) {
    const { code, path, message } = error as NodeJS.ErrnoException
    throw new Exit(1, `${code === 'ENOENT' ? path : message}\n`)
  }
  const { mismatches, timeFaults, gaps, unreadable } = given
  terminal.err(
    [mismatches, timeFaults.wrongTime, timeFaults.wrongOrder, timeFaults.notFound, gaps, ...unreadable].join(''),
  )
  return unreadable.length === 0 ? 0 : 1
}

function dumpFile(path: string, given: DumpContext): void {
  given.terminal.out(`Dumping ${path}\n`)
  const type = extname(path)
  if (!['.log', '.checkpoint', '.index', '.timeindex', '.snapshot', '.txnindex'].includes(type)) {
    given.terminal.err(`Ignoring unknown file ${path}\n`)
    return
  }
  if (type === '.index') dumpOffsetIndex(path, given)
  else if (type === '.timeindex') dumpTimeIndex(path, given)
  else if (type === '.snapshot') dumpProducerSnapshot(path, given.terminal)
  else if (type === '.txnindex') dumpTransactionIndex(path, given.terminal)
  else dumpBatches(path, given)
}

function contextOf(options: Options, terminal: Terminal): DumpContext {
  const names = Object.keys(decoderOptions) as (keyof typeof decoderOptions)[]
  const isPrinted = [...names, 'print-data-log', 'value-decoder-class', 'key-decoder-class'].some((name) =>
    options.has(name as keyof typeof decoderOptions),
  )
  const indexPair = (first: number, second: number) => `  Index timestamp: ${first}, log timestamp: ${second}`
  return {
    terminal,
    isPrinted,
    isDeep: isPrinted || options.has('deep-iteration'),
    skipsMetadata: options.has('skip-record-metadata'),
    bytesMax: options.value('max-bytes'),
    batchBytesMax: options.value('max-message-size'),
    onlyChecksSanity: options.has('index-sanity-check'),
    onlyVerifies: options.has('verify-index-only'),
    parse: parserOf(options, names),
    unreadable: [],
    gaps: new IndexFaults('Non-consecutive offsets in ', (first, second) => `  ${first} is followed by ${second}`),
    mismatches: new IndexFaults(
      'Mismatches in :',
      (first, second) => `  Index offset: ${first}, log offset: ${second}`,
    ),
    timeFaults: {
      wrongTime: new IndexFaults('Found timestamp mismatch in :', indexPair),
      wrongOrder: new IndexFaults(
        'Found out of order timestamp in :',
        (first, second) => `  Index timestamp: ${first}, Previously indexed timestamp: ${second}`,
      ),
      notFound: new IndexFaults(
        'The following indexed offsets are not found in :',
        (first, second) => `Indexed offset: ${first}, found log offset: ${second}`,
      ),
    },
  }
}

function parserOf(options: Options, names: readonly (keyof typeof decoderOptions)[]): RecordParser {
  if (options.has('remote-log-metadata-decoder'))
    throw new Exit(1, '--remote-log-metadata-decoder is not supported, because Kavka has no tiered storage.\n')
  const chosen = names.find((name) => options.has(name))
  return chosen === undefined
    ? plainParser(options.value('key-decoder-class'), options.value('value-decoder-class'))
    : decoderOptions[chosen]
}
