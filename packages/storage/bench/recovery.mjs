/**
 * Measures recovery time after `kill -9`. After a build, run `node packages/storage/bench/recovery.mjs [gigabytes]
 * [directory]`. One process appends and is killed. A second process opens the logs. `FLUSH_MESSAGES` sets
 * `flush.messages` (1 by default), and `BUILD` selects another build for comparison.
 */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { buildBatch } from '@kavka/protocol'
import { benchConfig } from './bench-config.mjs'
import { append, openLogs, openManager } from './bench-logs.mjs'

const storage = await import(resolve(process.env.BUILD ?? join(import.meta.dirname, '../dist'), 'index.js'))
const PARTITIONS = 12
const BATCHES_PER_TURN = 16
const flushMessages = Number(process.env.FLUSH_MESSAGES ?? 1)
const config = { ...benchConfig, flushMessages, segmentBytes: 1_073_741_824, retentionBytes: -1 }

async function appendAndDie(directory, totalBytes) {
  const manager = await openManager(storage, directory, config)
  const logs = openLogs(manager, PARTITIONS, config)
  const records = Array.from({ length: 64 }, () => ({
    timestamp: Date.now(),
    key: null,
    value: Buffer.alloc(1_012, 1),
  }))
  const model = buildBatch(records)
  const startedMs = performance.now()
  for (let bytes = 0; bytes < totalBytes;) {
    for (const log of logs) {
      for (let i = 0; i < BATCHES_PER_TURN; i++, bytes += model.length) {
        append(log, Buffer.from(new Uint8Array(model).buffer))
      }
    }
    while (logs.some((log) => log.durableEndOffset < log.logEndOffset)) await new Promise((done) => setImmediate(done))
  }
  const { user, system } = process.cpuUsage()
  console.log(
    `appended ${(totalBytes / 1e9).toFixed(1)} GB in ${((performance.now() - startedMs) / 1000).toFixed(1)} s (${((user + system) / 1e6).toFixed(1)} s of CPU time)`,
  )
  process.kill(process.pid, 'SIGKILL')
}

async function reopen(directory) {
  const startedCpu = process.cpuUsage()
  const startedMs = performance.now()
  const manager = await openManager(storage, directory, config)
  const openedMs = performance.now()
  const { user, system } = process.cpuUsage(startedCpu)
  const logs = [...manager.logs()]
  while (logs.some((log) => log.durableEndOffset < log.logEndOffset)) await new Promise((done) => setTimeout(done, 1))
  console.log(
    `open ${Math.round(openedMs - startedMs)} ms (${Math.round((user + system) / 1000)} ms of CPU time), all durable after ${Math.round(performance.now() - openedMs)} ms`,
  )
  process.exit(0)
}

function runAll(gigabytes, parent) {
  const directory = mkdtempSync(join(parent, 'kavka-bench-'))
  try {
    for (const phase of ['append', 'open']) {
      const args = [fileURLToPath(import.meta.url), '--phase', phase, directory, String(gigabytes * 1e9)]
      spawnSync(process.execPath, args, { stdio: 'inherit' })
    }
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}

const [first, ...rest] = process.argv.slice(2)
if (first !== '--phase') runAll(Number(first ?? 10), rest[0] ?? tmpdir())
else if (rest[0] === 'append') await appendAndDie(rest[1], Number(rest[2]))
else await reopen(rest[1])
