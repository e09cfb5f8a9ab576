/** The places to which `kavka consume` hands its records. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import type { ConsumerRecord, KafkaClient } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import type { RecordPrinter } from '@kavka/records'
import { isOutputPiped, print } from '../../output/print.ts'
import { UsageError } from '../../usage-error.ts'
import { pipeStateOf } from './output-pipe.ts'

export interface RecordOutput {
  /** Resolves with false if the reader has closed the output. */
  write(records: readonly ConsumerRecord[]): Promise<boolean>
  /** Only for a pipe. Waits until the reader has read everything. Resolves with false if it never will. */
  readonly drained?: () => Promise<boolean>
}

const DRAIN_POLL_MS = 10
/** After Ctrl-C, a reader gets this long to read the rest. */
const LAST_DRAIN_MS = 1_000

export function standardOutput(
  printer: RecordPrinter,
  commits: { readonly client: KafkaClient; readonly signal: AbortSignal } | null,
): RecordOutput {
  const write: RecordOutput['write'] = (records) => print(printer.print(records))
  if (commits === null || !isOutputPiped()) return { write }
  const stateOf = pipeStateOf(process.stdout.fd)
  if (stateOf === null) {
    throw new UsageError(
      `kavka: --group cannot write to a pipe with Node.js ${process.version} on ${process.platform}, because it cannot tell which records were read; use --exec, or redirect the output to a file`,
    )
  }
  const drained = async (): Promise<boolean> => {
    for (let leftMs = LAST_DRAIN_MS; leftMs > 0; leftMs -= commits.signal.aborted ? DRAIN_POLL_MS : 0) {
      const state = stateOf()
      if (state !== 'unread') return state === 'read'
      await commits.client.pause(DRAIN_POLL_MS)
    }
    return false
  }
  return { write, drained }
}

/** Runs a shell command for each record, with the printed record as its input. Rejects if the command fails. */
export function commandOutput(printer: RecordPrinter, command: string, signal: AbortSignal): RecordOutput {
  return {
    async write(records) {
      for (const record of records) {
        const env = {
          ...process.env,
          RECORD_TOPIC: record.topic,
          RECORD_PARTITION: String(record.partition),
          RECORD_OFFSET: String(record.offset),
        }
        const child = spawn(command, { shell: true, env, stdio: ['pipe', 'inherit', 'inherit'] })
        // The command need not read its input.
        child.stdin.on('error', () => {}).end(Buffer.from(printer.print([record])))
        const [code, killedBy] = (await once(child, 'exit')) as [number | null, string | null]
        if (code === 0) continue
        if (signal.aborted) return false
        const outcome = code === null ? `was killed by ${killedBy}` : `exited with code ${code}`
        throw new UsageError(
          `kavka: the --exec command ${outcome} for ${topicPartitionName(record)} at offset ${record.offset}; that record was not committed`,
        )
      }
      return true
    },
  }
}
