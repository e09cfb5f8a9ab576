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
const FLUSH_MS_PER_LOG = 50
/** One more flush allows for erasing, and for the latency of the disk. */
const FLUSHES_MAX = 4

/** The age of a frame counts only while its node runs with a healthy disk that can keep the pace of a flush. */
export function watchJournals(cluster: Cluster): void {
  const { world } = cluster
  let ages = new Map<string, number>()
  const sample = (): void => {
    const next = new Map<string, number>()
    for (const { id, logs, process } of cluster.nodes()) {
      const { disk, diskClock, diskQueue, slowMsMax, clockRate, stopLosing } = cluster.machine(id)
      const isSlow = diskClock.isHung || slowMsMax > 0 || diskQueue !== null
      if (logs === null || process.isPaused || isSlow || stopLosing !== null) continue
      const lifeMsMax = FLUSHES_MAX * Math.max(FLUSH_MS_MIN, [...logs.logs()].length * FLUSH_MS_PER_LOG)
      let oldestMs = 0
      for (const frame of framesOn(disk)) {
        const ageMs = (ages.get(frame) ?? -INTERVAL_MS) + INTERVAL_MS * Math.min(1, clockRate)
        next.set(frame, ageMs)
        oldestMs = Math.max(oldestMs, ageMs)
      }
      if (oldestMs > 0) world.judge('S15 JournalIsShortLived', oldestMs <= lifeMsMax, { node: id, oldestMs, lifeMsMax })
    }
    ages = next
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
