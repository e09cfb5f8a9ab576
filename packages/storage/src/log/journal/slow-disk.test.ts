import { logManagerDefaults } from '../../manager/log-manager-options.ts'
import { SlowDiskDetector } from './slow-disk.ts'

/** Plays phases of equal syncs, and returns the times at which the verdict changed. */
function changesOf(...phases: readonly (readonly [idleMs: number, everyMs: number, durationMs: number])[]): number[] {
  const detector = new SlowDiskDetector(logManagerDefaults.journal.slowDisk)
  const changes: number[] = []
  let nowMs = 0
  for (const [idleMs, everyMs, durationMs] of phases) {
    for (const endMs = nowMs + durationMs; nowMs < endMs;) {
      detector.synced(idleMs, (nowMs += everyMs))
      if (detector.isSlow(nowMs) !== (changes.length % 2 === 1)) changes.push(nowMs)
    }
  }
  return changes
}

test.each([
  ['fast syncs without a break', 3, 3],
  ['slow syncs during a quarter of the time', 10, 40],
  ['a long sync in each second', 140, 1_000],
])('a disk is not slow with %s', (_, idleMs, everyMs) => {
  expect(changesOf([idleMs, everyMs, 60_000])).toEqual([])
})

test.each([
  ['a queue', 8, 10, 220],
  ['the pauses of a throttle', 70, 100, 300],
  ['one stall', 200, 200, 200],
])('a disk is slow with %s, and stays slow', (_, idleMs, everyMs, slowAtMs) => {
  expect(changesOf([idleMs, everyMs, 60_000])).toEqual([slowAtMs])
})

test('a disk counts as fast again soon after a long overload, despite some slow syncs', () => {
  const [, fastAtMs, ...later] = changesOf([10, 10, 60_000], [5, 50, 10_000])
  expect(fastAtMs).toBeLessThan(61_200)
  expect(later).toEqual([])
})
