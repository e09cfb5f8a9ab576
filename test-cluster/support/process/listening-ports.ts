/** Finds the listening ports on this host through Linux's /proc. */
import { readFileSync, readdirSync, readlinkSync } from 'node:fs'

const LISTEN = '0A'
/** The state of a bound, unconnected UDP socket. */
const UNCONNECTED = '07'
const TABLES = [
  ['tcp', LISTEN],
  ['tcp6', LISTEN],
  ['udp', UNCONNECTED],
  ['udp6', UNCONNECTED],
] as const

/** Returns the TCP and UDP ports on which a process listens. */
export function listeningPorts(pid: number): readonly number[] {
  const ports = portsByInode()
  return inodesOf(pid)
    .flatMap((inode) => ports.get(inode) ?? [])
    .toSorted((one, other) => one - other)
}

export function portsByInode(): ReadonlyMap<string, number> {
  const ports = new Map<string, number>()
  for (const [table, state] of TABLES) {
    for (const line of linesOf(`/proc/net/${table}`).slice(1)) {
      const fields = line.trim().split(/\s+/)
      if (fields[3] === state) ports.set(fields[9]!, Number.parseInt(fields[1]!.split(':')[1]!, 16))
    }
  }
  return ports
}

export function processIds(): readonly number[] {
  return orNone(() => readdirSync('/proc'))
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
}

/** Returns a process's socket inodes, or none if it has exited or belongs to another user. */
export function inodesOf(pid: number): readonly string[] {
  return orNone(() => readdirSync(`/proc/${pid}/fd`)).flatMap((descriptor) => {
    const [target] = orNone(() => [readlinkSync(`/proc/${pid}/fd/${descriptor}`)])
    return /^socket:\[(\d+)\]$/.exec(target ?? '')?.[1] ?? []
  })
}

/** Ignores read errors, because descriptors can close during the scan and a host may lack IPv6. */
function orNone<T>(read: () => readonly T[]): readonly T[] {
  try {
    return read()
  } catch {
    return []
  }
}

function linesOf(file: string): readonly string[] {
  return orNone(() => readFileSync(file, 'utf8').trim().split('\n'))
}
