import { runTool } from '../../../support/apache-kafka/kafka-tools.ts'
import type { ToolHost } from '../../../support/apache-kafka/tool-host.ts'
import { connecting, TOOL_MS_MAX, loadFlags } from './load-flags.ts'

export interface ConsumerRun {
  readonly bootstrap: string
  /** See ComparedCluster. */
  readonly clientFile?: string
  readonly topic: string
  readonly records: number
  readonly group: string
}

/** The final results of ConsumerPerformance. */
export interface ConsumerFigures {
  readonly megabytes: number
  readonly records: number
  /** Measured over the fetch time, excluding the time to join the group. */
  readonly megabytesPerSecond: number
  /** The wall-clock times at which fetching started (after joining the group) and ended. */
  readonly fetchedFromMs: number
  readonly fetchedToMs: number
}

const MEBIBYTE_IN_MB = 1.048576

/**
 * Reads a topic from the beginning with one consumer in a new group, in `host` or a new JVM. Throws with the tool's
 * output if records are missing.
 */
export async function consumerPerformance(run: ConsumerRun, host?: ToolHost): Promise<ConsumerFigures> {
  const args = [
    '--topic',
    run.topic,
    '--num-records',
    String(run.records),
    '--group',
    run.group,
    '--timeout',
    '60000',
    ...connecting(run),
  ]
  const tool = 'kafka-consumer-perf-test'
  const { stdout, stderr } = await (host?.run(tool, args, '', TOOL_MS_MAX) ??
    runTool(tool, args, '', TOOL_MS_MAX, loadFlags))
  const figures = parseConsumerPerformance(stdout)
  if (figures === null || figures.records < run.records)
    throw new Error(`the consumer failed: ${stdout.slice(-1000)} ${stderr.slice(-2000)}`)
  return figures
}

/**
 * Parses the last line of the output. Its columns are start, end, MB, MB/s, records, records/s, rebalance ms, fetch ms,
 * fetch MB/s and fetch records/s. The tool's "MB" are mebibytes. Returns null if the last line is not such a row.
 */
export function parseConsumerPerformance(stdout: string): ConsumerFigures | null {
  const columns = (stdout.trim().split('\n').at(-1) ?? '').split(',').map((text) => text.trim())
  const [megabytes, records, rate] = [columns[2], columns[4], columns[8]].map(Number)
  if (columns.length !== 10 || ![megabytes, records, rate].every(Number.isFinite)) return null
  const fetchedToMs = timeOfDay(columns[1]!)
  return {
    megabytes: megabytes! * MEBIBYTE_IN_MB,
    records: records!,
    megabytesPerSecond: rate! * MEBIBYTE_IN_MB,
    fetchedFromMs: fetchedToMs - Number(columns[7]),
    fetchedToMs,
  }
}

/** Parses a time such as `2026-11-21 12:00:00:100` in the time zone of the host. */
function timeOfDay(text: string): number {
  return new Date(text.replace(' ', 'T').replace(/:(\d{3})$/, '.$1')).getTime()
}
