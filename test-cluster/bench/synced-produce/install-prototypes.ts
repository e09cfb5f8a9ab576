/**
 * Loaded into a benchmark node with `--import`. It replaces the syncs of segment files, depending on the first part of
 * the topic name. One warm cluster can then alternate between the prototypes.
 */
import fs from 'node:fs'
import { dirname } from 'node:path'
import { JournalPrototype } from './journal-prototype.ts'
import type { SyncCallback } from './journal-prototype.ts'

interface Prototype {
  written?(segment: number, buffers: readonly Uint8Array[]): void
  sync(segment: number, callback: SyncCallback): void
}

const { closeSync, fdatasync, fdatasyncSync, openSync, writevSync } = fs
const factories: Record<string, (path: string) => Prototype> = {
  'buffered-journal': (path) => new JournalPrototype(path, 'buffered'),
  'direct-journal': (path) => new JournalPrototype(path, 'direct'),
  rounds: syncRounds,
  'event-loop': () => ({
    sync(segment, callback) {
      fdatasyncSync(segment)
      callback(null)
    },
  }),
}
const byMode = new Map<string, Prototype>()
const byDescriptor = new Map<number, Prototype>()

/** No sync is reported until all syncs of its round have ended, so the next round covers more batches. */
function syncRounds(): Prototype {
  let waiting: { segment: number; callback: SyncCallback }[] = []
  let running = 0
  const start = (): void => {
    if (running > 0) return
    const round = waiting
    waiting = []
    running = round.length
    const done: SyncCallback = (error) => {
      if (error !== null) throw error
      if (--running > 0) return
      for (const { callback } of round) callback(null)
      setImmediate(() => setImmediate(start))
    }
    for (const { segment } of round) fdatasync(segment, done)
  }
  return {
    sync(segment, callback) {
      if (waiting.push({ segment, callback }) === 1) process.nextTick(start)
    },
  }
}

Object.assign(fs, {
  openSync(path: string, flags: fs.OpenMode, permissions?: fs.Mode): number {
    const descriptor = openSync(path, flags, permissions)
    const mode = /\/([a-z-]+)\.[^/]+\/\d+\.log$/.exec(path)?.[1] ?? ''
    const prototype = byMode.get(mode) ?? factories[mode]?.(`${dirname(dirname(path))}.${mode}`)
    if (prototype !== undefined) {
      byMode.set(mode, prototype)
      byDescriptor.set(descriptor, prototype)
    }
    return descriptor
  },
  closeSync(descriptor: number): void {
    byDescriptor.delete(descriptor)
    closeSync(descriptor)
  },
  writevSync(descriptor: number, buffers: readonly Uint8Array[], position?: number): number {
    byDescriptor.get(descriptor)?.written?.(descriptor, buffers)
    return writevSync(descriptor, buffers, position)
  },
  fdatasync(descriptor: number, callback: SyncCallback): void {
    const prototype = byDescriptor.get(descriptor)
    if (prototype === undefined) fdatasync(descriptor, callback)
    else prototype.sync(descriptor, callback)
  },
})
