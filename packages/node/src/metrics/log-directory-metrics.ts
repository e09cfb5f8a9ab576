/** Metrics of log directories: cordons (KIP-1066), moves (KIP-113), lost and set-aside records, and the read cache. */
import type { Metrics } from '@kavka/kernel'
import type { LogManager } from '@kavka/storage'

export function registerLogDirectoryMetrics(metrics: Metrics, logs: LogManager): void {
  metrics.gauge({
    name: 'kafka_log_logmanager_cordonedlogdirectorycount',
    help: 'Log directories that accept no new replicas (cordoned.log.dirs).',
    collect: () => [[logs.directories.filter(({ path }) => logs.isCordoned(path)).length]],
  })
  metrics.gauge({
    name: 'kavka_log_directory_full',
    help: '1 while a log directory rejects records because its disk has run out of bytes or inodes.',
    labels: ['directory'],
    collect: () => logs.directories.map(({ path, isFull }) => [Number(isFull), path]),
  })
  metrics.gauge({
    name: 'kavka_log_directory_moves',
    help: 'Replicas that are moving, or are queued to move, to another log directory.',
    collect: () => [[logs.moves.futures.length]],
  })
  registerJournalMetrics(metrics, logs)
  metrics.observedCounter({
    name: 'kavka_log_directory_move_bytes_total',
    help: 'Bytes copied for moves between log directories.',
    collect: () => [[logs.moves.copiedBytesTotal]],
  })
  metrics.gauge({
    name: 'kavka_log_lost_offsets',
    help: 'Offsets that a leader has skipped since this broker started, because their records were corrupt or missing on every replica.',
    labels: ['topic', 'partition'],
    collect: () =>
      Array.from(logs.lostOffsetCounts(), ([{ topic, partition }, count]) => [count, topic, String(partition)]),
  })
  metrics.gauge({
    name: 'kavka_log_set_aside_bytes',
    help: 'Size of the committed or corrupt records that were removed from logs and kept in -aside directories.',
    labels: ['directory'],
    collect: () => logs.setAsideSizes().map(([directory, sizeBytes]) => [sizeBytes, directory]),
  })
  metrics.gauge({
    name: 'kavka_log_stray_logs',
    help: 'Stray logs, halves of interrupted moves and *.corrupt files that the broker keeps. They may hold the only copy of records.',
    labels: ['directory'],
    collect: () =>
      logs
        .strayPaths()
        .map(([directory, paths]) => [paths.filter((path) => !path.endsWith('-aside')).length, directory]),
  })
  metrics.observedCounter({
    name: 'kavka_log_read_cache_hit_bytes_total',
    help: 'Bytes that were served from the read cache (kavka.read.cache.bytes).',
    collect: () => [[logs.readCache.servedBytesTotal]],
  })
}

function registerJournalMetrics(metrics: Metrics, logs: LogManager): void {
  metrics.gauge({
    name: 'kavka_log_journal_size_bytes',
    help: 'Size of the journal files of a log directory.',
    labels: ['directory'],
    collect: () => logs.journals().map(([directory, { sizeBytes }]) => [sizeBytes, directory]),
  })
  metrics.gauge({
    name: 'kavka_log_journal_incomplete_replicas',
    help: 'Replicas that may have lacked records when this broker started, because the journal was corrupt or missing.',
    labels: ['directory'],
    collect: () => logs.journals().map(([directory, { incompleteAtStartup }]) => [incompleteAtStartup, directory]),
  })
  metrics.observedCounter({
    name: 'kavka_log_journal_written_bytes_total',
    help: 'Bytes of records that were synced through the journal instead of their own segments.',
    labels: ['directory'],
    collect: () => logs.journals().map(([directory, { writtenBytes }]) => [writtenBytes, directory]),
  })
  metrics.observedCounter({
    name: 'kavka_log_journal_overflows_total',
    help: 'Writes that waited for a sync of their own segment because the journal was full.',
    labels: ['directory'],
    collect: () => logs.journals().map(([directory, { overflows }]) => [overflows, directory]),
  })
}
