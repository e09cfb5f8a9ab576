/**
 * Measures compaction speed. After a build, run `node packages/storage/bench/cleaning.mjs [megabytes] [directory]`.
 * Half of the records are superseded. KEEP=1 only writes the log, and LOGS=directory,directory… compacts such logs.
 * `npm run bench -- cleaners` does both.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildBatch } from '@kavka/protocol'
import { nodeFileSystem, silentLogger, systemRandom, systemScheduler } from '@kavka/kernel'
import { LogManager, logManagerDefaults, ThreadedCleaningRunner } from '../dist/index.js'
import { benchConfig } from './bench-config.mjs'
import { append, openLog } from './bench-logs.mjs'

const BATCH_BYTES = 16 * 1024
const KEY_BYTES = 16
const config = {
  ...benchConfig,
  cleanupPolicy: ['compact'],
  retentionBytes: -1,
  segmentBytes: 128 * 1024 * 1024,
  minCleanableDirtyRatio: 0,
}

/** The thread is reused across logs, as in a busy node, so later logs benefit from JIT warm-up. */
const thread = new ThreadedCleaningRunner()
const lastingThread = {
  clean: (...job) => thread.clean(...job),
  setBytesPerSecond: (pace) => thread.setBytesPerSecond(pace),
  stop: () => thread.stop(),
  rest() {},
}

const [megabytes = '1000', parent = tmpdir()] = process.argv.slice(2)
if (process.env.LOGS === undefined)
  for (const recordBytes of (process.env.RECORD_BYTES ?? '100,1024').split(',').map(Number)) await run(recordBytes)
else for (const directory of process.env.LOGS.split(',')) await clean(directory, 'kept')
thread.rest()

async function run(recordBytes) {
  const directory = mkdtempSync(join(parent, 'kavka-bench-'))
  try {
    const manager = await open(directory)
    const log = openLog(manager, 0, config)
    const records = await fill(log, recordBytes, Number(megabytes) * 1e6)
    await manager.close(1)
    if (process.env.KEEP === '1') return console.log(`${directory}\n${records} records of ${recordBytes} bytes`)
    await clean(directory, recordBytes)
  } finally {
    if (process.env.KEEP !== '1') rmSync(directory, { recursive: true, force: true })
  }
}

async function open(directory) {
  const cleaner = () => ({ ...logManagerDefaults.cleaner(), isEnabled: true, backoffMs: 1e9 })
  const options = {
    ...logManagerDefaults,
    logDirs: [directory],
    clusterId: 'bench',
    nodeId: 1,
    configOf: () => config,
    cleaner,
  }
  const machine = { fs: nodeFileSystem, scheduler: systemScheduler, random: systemRandom, logger: silentLogger }
  const opened = await LogManager.open(options, { ...machine, createCleaningRunner: () => lastingThread })
  if (!opened.ok) throw new Error(opened.error.message)
  return opened.value
}

/** Writes every key twice, the second time in a different order. */
async function fill(log, recordBytes, totalBytes) {
  const perBatch = Math.max(1, Math.floor(BATCH_BYTES / recordBytes))
  const batches = Math.ceil(totalBytes / (perBatch * recordBytes))
  const keys = Math.ceil((batches * perBatch) / 2)
  const value = Buffer.alloc(recordBytes - KEY_BYTES, 'kavka ')
  let next = 0
  for (let index = 0; index < batches; index++) {
    const batch = buildBatch(
      Array.from({ length: perBatch }, () => {
        const number = next < keys ? next : ((next - keys) * 7919) % keys
        next++
        return { timestamp: Date.now(), key: Buffer.from(String(number).padStart(KEY_BYTES, '0')), value }
      }),
    )
    append(log, batch)
    if (index % 64 === 0) await new Promise((resolve) => setImmediate(resolve))
  }
  return next
}

async function clean(directory, recordBytes) {
  const manager = await open(directory)
  const log = openLog(manager, 0, config)
  log.updateHighWatermark(log.logEndOffset)
  const before = process.cpuUsage()
  const startedMs = performance.now()
  const { sizeBytes } = log
  await manager.cleaner.clean()
  const seconds = (performance.now() - startedMs) / 1000
  const { user, system } = process.cpuUsage(before)
  const cpuSeconds = (user + system) / 1e6
  const { figures } = manager.cleaner
  console.log(
    `${recordBytes === 'kept' ? directory : `${recordBytes} B`}: ${(sizeBytes / 1e6).toFixed(0)} MB in ${seconds.toFixed(1)} s, ${(sizeBytes / 1e6 / seconds).toFixed(0)} MB/s; CPU ${cpuSeconds.toFixed(1)} s, ` +
      `${(sizeBytes / 1e6 / cpuSeconds).toFixed(0)} MB/CPU s; kept ${(log.sizeBytes / 1e6).toFixed(0)} MB; keys took ${figures.keyMemoryPercent} %; RSS ${(process.memoryUsage.rss() / 1e6).toFixed(0)} MB`,
  )
  await manager.close(1)
}
