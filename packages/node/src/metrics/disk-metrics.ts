/**
 * Disk metrics: this process's disk I/O as counted by Linux (`kafka_server_kafkaserver_linux_disk_*_bytes`), the space
 * of the log directories (`kavka_log_directory_*_bytes`), and the fsync latency that every acknowledgment waits for
 * (`kafka_log_logflushstats_logflushrateandtimems`).
 */
import { readFileSync } from 'node:fs'
import type { Clock, FileSystem, GaugeSample, Metrics } from '@kavka/kernel'
import { oncePerScrape } from './once-per-scrape.ts'

const SYNC_QUANTILES = [0.5, 0.95, 0.99, 0.999]
const IO_FILE = '/proc/self/io'

/** As in Kafka, there are no values if the file is missing (outside Linux or in hardened containers). */
export function registerDiskMetrics(
  metrics: Metrics,
  clock: Clock,
  readIo: () => string = () => readFileSync(IO_FILE, 'latin1'),
): void {
  const io = oncePerScrape(clock, () => textOf(readIo))
  const gauge = (name: string, help: string, field: string): void =>
    metrics.gauge({ name: `kafka_server_kafkaserver_linux_disk_${name}`, help, collect: () => samplesOf(io(), field) })
  gauge('read_bytes', 'Bytes read from disk by this process.', 'read_bytes')
  gauge('write_bytes', 'Bytes written to disk by this process.', 'write_bytes')
}

/** Omits failed directories, which have their own metric. */
export function registerSpace(
  metrics: Metrics,
  clock: Clock,
  fs: Pick<FileSystem, 'space'>,
  directories: readonly string[],
): void {
  const spaces = oncePerScrape(clock, () => directories.map((path) => ({ path, space: spaceOf(fs, path) })))
  const gauge = (name: 'total' | 'usable', help: string): void =>
    metrics.gauge({
      name: `kavka_log_directory_${name}_bytes`,
      help,
      labels: ['directory'],
      collect: () =>
        spaces().flatMap(({ path, space }): GaugeSample[] => (space ? [[space[`${name}Bytes`], path]] : [])),
    })
  gauge('total', 'Size of the file system of a log directory.')
  gauge('usable', 'Usable space on the file system of a log directory.')
}

/** `onSynced` calls its listener with the duration of each fsync. */
export function registerSyncTimes(
  metrics: Metrics,
  clock: Pick<Clock, 'monotonicMs'>,
  logs: { onSynced(listener: (elapsedMs: number) => void): void },
): void {
  const times = metrics
    .summary({
      name: 'kafka_log_logflushstats_logflushrateandtimems',
      help: 'Log flush (fsync) time, in milliseconds.',
      quantiles: SYNC_QUANTILES,
    })
    .child()
  logs.onSynced((elapsedMs) => times.observe(elapsedMs, clock.monotonicMs()))
}

/** Returns null if the disk has failed, which no write may have detected yet. */
export function spaceOf(fs: Pick<FileSystem, 'space'>, path: string): ReturnType<FileSystem['space']> | null {
  try {
    return fs.space(path)
  } catch {
    return null
  }
}

function textOf(readIo: () => string): string {
  try {
    return readIo()
  } catch {
    return ''
  }
}

function samplesOf(io: string, field: string): GaugeSample[] {
  const value = new RegExp(`^${field}: (\\d+)$`, 'm').exec(io)?.[1]
  return value === undefined ? [] : [[Number(value)]]
}
