import { readFileSync } from 'node:fs'
import { inodesOf, portsByInode, processIds } from '../support/process/listening-ports.ts'

/** The cumulative resource usage of a process. */
export interface Usage {
  readonly cpuSeconds: number
  readonly rssMegabytes: number
  /** Bytes written to disk, including pending writeback. 0 if the counter is not readable. */
  readonly writtenBytes: number
}

const CLOCK_TICKS_PER_SECOND = 100
const PAGE_BYTES = 4096

/** Maps listening ports on this host to process IDs. Omits ports whose owner is not visible. Linux only. */
export function processesByPort(ports: readonly number[]): ReadonlyMap<number, number> {
  const found = new Map<number, number>()
  const bound = portsByInode()
  for (const pid of processIds()) {
    for (const inode of inodesOf(pid)) {
      const port = bound.get(inode)
      if (port !== undefined && ports.includes(port)) found.set(port, pid)
    }
  }
  return found
}

/**
 * Returns the CPU time and disk writes since the process started, and its current resident memory. Throws if there is
 * no such process.
 */
export function usageOf(pid: number): Usage {
  return {
    cpuSeconds: parseCpuSeconds(readFileSync(`/proc/${pid}/stat`, 'utf8')),
    rssMegabytes: parseRssMegabytes(readFileSync(`/proc/${pid}/statm`, 'utf8')),
    writtenBytes: parseWrittenBytes(lines(`/proc/${pid}/io`).join('\n')),
  }
}

/**
 * Parses user plus system time from /proc/PID/stat. The process name can contain any character, including parentheses.
 */
export function parseCpuSeconds(stat: string): number {
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return (Number(fields[11]) + Number(fields[12])) / CLOCK_TICKS_PER_SECOND
}

/** Parses the second field of /proc/PID/statm, which is in pages. */
export function parseRssMegabytes(statm: string): number {
  return (Number(statm.split(' ')[1]) * PAGE_BYTES) / 1e6
}

/**
 * Parses /proc/PID/io. Returns the bytes that the process wrote to the page cache, minus the bytes that were truncated
 * before they reached the disk.
 */
export function parseWrittenBytes(io: string): number {
  const value = (name: string): number => Number(new RegExp(`^${name}: (\\d+)$`, 'm').exec(io)?.[1] ?? 0)
  return value('write_bytes') - value('cancelled_write_bytes')
}

function lines(path: string): string[] {
  try {
    return readFileSync(path, 'utf8').trimEnd().split('\n')
  } catch {
    return []
  }
}
