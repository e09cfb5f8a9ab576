/** S15: a frame, and so each of its records, leaves the journal's files within three flushes. */
import type { MemoryFileSystem } from '@kavka/testkit'
import type { Cluster } from '../../cluster.ts'

const DATA = '/data'
const INTERVAL_MS = 1_000
const JOURNAL_ID_BYTES = 8
/** The journal ID, the checksum and the number identify a frame. */
const FRAME_START_BYTES = 18
/** The pace of a flush, as the storage README states it. */
const FLUSH_MS_MIN = 2_000
const FLUSH_MS_MAX = 60_000
const FLUSH_MS_PER_SEGMENT = 50
/** One more flush allows for erasing, and for the latency of the disk. */
const FLUSHES_MAX = 4

interface Life {
  readonly ageMs: number
  /** Never falls, because a flush keeps its pace when segments are deleted. */
  readonly lifeMsMax: number
}

/** The age of a frame counts only while its node runs with a healthy disk that can keep the pace of a flush. */
export function watchJournals(cluster: Cluster): void {
  const { world } = cluster
  let lives = new Map<string, Life>()
  const sample = (): void => {
    const next = new Map<string, Life>()
    for (const { id, logs, process, slowDiskBypasses } of cluster.nodes()) {
      if (slowDiskBypasses > 0) world.probes.hit('journal bypassed on a slow disk')
      const { disk, diskClock, diskQueue, slowMsMax, clockRate, stopLosing } = cluster.machine(id)
      const isSlow = diskClock.isHung || slowMsMax > 0 || diskQueue !== null
      if (logs === null || process.isPaused || isSlow || stopLosing !== null) continue
      const segmentCount = [...logs.logs()].reduce((sum, log) => sum + log.segmentCount, 0)
      const flushMs = Math.min(FLUSH_MS_MAX, Math.max(FLUSH_MS_MIN, segmentCount * FLUSH_MS_PER_SEGMENT))
      let worst: Life = { ageMs: 0, lifeMsMax: Infinity }
      for (const frame of framesOn(disk)) {
        const before = lives.get(frame) ?? { ageMs: -INTERVAL_MS, lifeMsMax: 0 }
        const life = {
          ageMs: before.ageMs + INTERVAL_MS * Math.min(1, clockRate),
          lifeMsMax: Math.max(before.lifeMsMax, FLUSHES_MAX * flushMs),
        }
        next.set(frame, life)
        if (life.ageMs / life.lifeMsMax > worst.ageMs / worst.lifeMsMax) worst = life
      }
      if (worst.ageMs > 0)
        world.judge('S15 JournalIsShortLived', worst.ageMs <= worst.lifeMsMax, { node: id, ...worst })
    }
    lives = next
    world.scheduler.after(INTERVAL_MS, sample)
  }
  sample()
}

function* framesOn(disk: MemoryFileSystem): Iterable<string> {
  for (const name of disk.exists(DATA) ? disk.list(DATA) : []) {
    if (!name.endsWith('.journal')) continue
    const content = disk.peekDurable(`${DATA}/${name}`)
    const journalId = content.subarray(0, JOURNAL_ID_BYTES)
    if (!journalId.some((byte) => byte !== 0)) continue
    for (let at = content.indexOf(journalId, 1); at >= 0; at = content.indexOf(journalId, at + 1))
      yield content.toString('latin1', at, at + FRAME_START_BYTES)
  }
}
