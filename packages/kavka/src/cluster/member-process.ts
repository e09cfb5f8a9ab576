/** Starts a node of `kavka cluster`. Its log is written to a file next to its data directory. */
import { closeSync, fstatSync, openSync } from 'node:fs'
import { dirname } from 'node:path'
import { makeDirectory, PRIVATE_DIRECTORY_MODE, PRIVATE_FILE_MODE } from '@kavka/kernel'
import { withoutNodeVariables } from '../node/left-over-variables.ts'
import { localHttpProperties } from '../node/local-console.ts'
import { SUPERVISED_VARIABLE } from '../node/supervisor-channel.ts'
import { IS_WINDOWS, SERVER_ARGUMENTS, spawnChild } from '../supervisor/child.ts'
import type { Child, ChildEvents } from '../supervisor/child.ts'
import { UsageError } from '../usage-error.ts'
import type { ClusterMember } from './cluster-directory.ts'

export interface MemberProcess extends Child {
  readonly logFile: string
  /** The position in the log file where the output of this run begins. */
  readonly logFromByte: number
}

/** Throws if a log file cannot be opened, so that the caller can fail before it starts any node. */
export function checkLogFiles(members: readonly ClusterMember[]): void {
  for (const member of members) closeSync(openLog(member).descriptor)
}

/** The arguments of `kavka server`. All nodes get the same `shared` arguments. */
export function memberArguments({ file, settings }: ClusterMember, shared: readonly string[]): string[] {
  return [file, ...localHttpProperties(settings).flatMap((pair) => ['--override', pair.join('=')]), ...shared]
}

export function startMember(member: ClusterMember, shared: readonly string[], events: ChildEvents): MemberProcess {
  const { descriptor, ...log } = openLog(member)
  const child = spawnChild(
    [...SERVER_ARGUMENTS, ...memberArguments(member, shared)],
    {
      stdio: ['ignore', 'ignore', descriptor, 'ipc'],
      env: { ...withoutNodeVariables(process.env), [SUPERVISED_VARIABLE]: '1' },
      // Ctrl-C signals the whole foreground process group. Only this process may signal the nodes. Otherwise the nodes
      // would treat the SIGTERM from this process as a second signal.
      detached: !IS_WINDOWS,
    },
    events,
  )
  closeSync(descriptor)
  return { ...child, ...log }
}

function openLog({ name, settings }: ClusterMember): { descriptor: number; logFile: string; logFromByte: number } {
  const logFile = `${settings.layout.dataDirectories[0]!}.log`
  try {
    makeDirectory(dirname(logFile), PRIVATE_DIRECTORY_MODE)
    const descriptor = openSync(logFile, 'a', PRIVATE_FILE_MODE)
    return { descriptor, logFile, logFromByte: fstatSync(descriptor).size }
  } catch (error) {
    throw new UsageError(`kavka: cannot write the log file of ${name}: ${(error as Error).message}`)
  }
}
