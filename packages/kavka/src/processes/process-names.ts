/** The IDs and directories of the processes of one host. With one process, nothing else here is loaded. */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { PROCESS_ID_STEP, processDirectoryName } from '@kavka/kernel'
import type { NodeSettings } from '@kavka/node'

/** Marks a `kavka server` process that receives its settings from the supervisor. */
export const CHILD_VARIABLE = '_KAVKA_PROCESS'

export interface FurtherDirectory {
  /** The position of the owning process. The first process is 0. */
  readonly index: number
  readonly path: string
}

export function processId(firstId: number, index: number): number {
  return firstId + index * PROCESS_ID_STEP
}

/** The directory is nested, so it is on the same volume and writable under the same systemd unit. */
export function processDirectory(directory: string, nodeId: number): string {
  return join(directory, processDirectoryName(nodeId))
}

/** The log directories that further processes have created in earlier runs. */
export function furtherDirectoriesOf({ config, layout }: Pick<NodeSettings, 'config' | 'layout'>): FurtherDirectory[] {
  return layout.dataDirectories.flatMap((directory) =>
    namesIn(directory).flatMap((name) => {
      const index = (Number(/^broker_(\d+)$/.exec(name)?.[1]) - config.nodeId) / PROCESS_ID_STEP
      return Number.isInteger(index) && index > 0 ? [{ index, path: join(directory, name) }] : []
    }),
  )
}

export function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory)
  } catch {
    // The node reports an unreadable directory when it opens its logs.
    return []
  }
}
