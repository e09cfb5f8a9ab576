import { failure, success } from '../result.ts'
import type { Result } from '../result.ts'
import { int, key, optionalInt } from './config-key.ts'

export const PROCESSES_MAX = 64
/** The distance between the broker IDs of one host. */
export const PROCESS_ID_STEP = 1_000

/** The subdirectory that a further process uses in each log directory. It has no dash, so it is no partition. */
export function processDirectoryName(nodeId: number): string {
  return `broker_${nodeId}`
}

/** Tells whether a broker's log directory is `path` itself, or the broker's subdirectory of it. */
export function isLogDirectoryIn(path: string, nodeId: number, logDirectory: string): boolean {
  return ['', `/${processDirectoryName(nodeId)}`, `\\${processDirectoryName(nodeId)}`].some(
    (end) => logDirectory === path + end,
  )
}

/** Settings for several brokers on one host. */
export const processKeys = {
  kavkaProcesses: key<number | 'auto'>(
    'kavka.processes',
    'STRING',
    {
      default: 1,
      doc: 'The number of broker processes that `kavka server` runs from this file. `auto` runs one for every two cores, and at most one for every GiB of memory.',
    },
    `auto, or 1 to ${PROCESSES_MAX}`,
    String,
    parseProcesses,
  ),
  kavkaProcessesPortStep: int('kavka.processes.port.step', {
    default: 10,
    min: 1,
    max: 65_535,
    importance: 'LOW',
    doc: 'Each further process of kavka.processes adds this number to the ports in listeners and advertised.listeners.',
  }),
  kavkaHostId: optionalInt('kavka.host.id', {
    default: null,
    min: 0,
    importance: 'LOW',
    doc: 'The node.id of the first broker on this host. Brokers of one host never get replicas of the same partition. Defaults to node.id; kavka.processes sets it for the further processes.',
  }),
} as const

function parseProcesses(text: string): Result<number | 'auto', string> {
  const word = text.trim().toLowerCase()
  if (word === 'auto') return success('auto')
  const count = /^\d+$/.test(word) ? Number(word) : 0
  return count >= 1 && count <= PROCESSES_MAX ? success(count) : failure('Not a valid number of processes')
}
