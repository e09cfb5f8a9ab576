import { runTool } from '../../../support/apache-kafka/kafka-tools.ts'
import { connecting, TOOL_MS_MAX, loadFlags } from './load-flags.ts'

export interface ProducerRun {
  readonly bootstrap: string
  /** See ComparedCluster. */
  readonly clientFile?: string
  readonly topic: string
  readonly records: number
  /** The number of initial `records` that are not measured. They open connections and warm up the producer. */
  readonly warmupRecords: number
  readonly recordBytes: number
}

/** The final results of ProducerPerformance. */
export interface ProducerFigures {
  readonly records: number
  /** The duration of sending, including the warm-up records. */
  readonly totalSeconds: number
  readonly megabytesPerSecond: number
  readonly avgMs: number
  readonly maxMs: number
  readonly p50Ms: number
  readonly p95Ms: number
  readonly p99Ms: number
  readonly p999Ms: number
}

/**
 * Long timeouts, so that runs do not fail on a slow host. An idempotent producer loses its ordering if a request in
 * flight times out.
 */
const LONG_TIMEOUTS = ['request.timeout.ms=120000', 'delivery.timeout.ms=600000']
const MEBIBYTE_IN_MB = 1.048576

/** Runs ProducerPerformance. Throws with the tool's output if it did not send all records. */
export async function producerPerformance(run: ProducerRun): Promise<ProducerFigures> {
  const { stdout, stderr } = await runTool(
    'kafka-producer-perf-test',
    producerArguments(run),
    '',
    TOOL_MS_MAX,
    loadFlags,
  )
  const figures = parseProducerPerformance(stdout)
  if (figures === null || !stdout.includes(`${run.records} records sent`)) {
    throw new Error(`the producer failed: ${stdout.slice(-500)} ${stderr.slice(-2000)}`)
  }
  return figures
}

/** Arguments of the tool for a run. */
export function producerArguments(run: ProducerRun): string[] {
  return [
    '--topic',
    run.topic,
    '--num-records',
    String(run.records),
    '--record-size',
    String(run.recordBytes),
    '--throughput',
    '-1',
    ...(run.warmupRecords > 0 ? ['--warmup-records', String(run.warmupRecords)] : []),
    ...connecting(run),
    '--command-property',
    ...LONG_TIMEOUTS,
  ]
}

const SUMMARY = new RegExp(
  [
    String.raw`^(\d+)(?: steady state)? records sent, ([\d.]+) records/sec \(([\d.]+) MB/sec\), `,
    String.raw`([\d.]+) ms avg latency, ([\d.]+) ms max latency, (\d+) ms 50th, (\d+) ms 95th, (\d+) ms 99th, (\d+) ms 99\.9th\.$`,
  ].join(''),
)

/**
 * Parses the last summary line, which covers the steady state if there was a warm-up. Returns null if there is none.
 * The tool's "MB" are mebibytes.
 */
export function parseProducerPerformance(stdout: string): ProducerFigures | null {
  const summaries = stdout
    .split('\n')
    .map((line) => SUMMARY.exec(line.trim()))
    .flatMap((match) => (match === null ? [] : [match.slice(1).map(Number)]))
  if (summaries.length === 0) return null
  const [totalRecords, totalRate] = summaries[0]!
  const [records, , mebibytes, avgMs, maxMs, p50Ms, p95Ms, p99Ms, p999Ms] = summaries.at(-1)!
  return {
    records: records!,
    totalSeconds: totalRecords! / totalRate!,
    megabytesPerSecond: mebibytes! * MEBIBYTE_IN_MB,
    avgMs: avgMs!,
    maxMs: maxMs!,
    p50Ms: p50Ms!,
    p95Ms: p95Ms!,
    p99Ms: p99Ms!,
    p999Ms: p999Ms!,
  }
}
