import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { closeSync, fstatSync, openSync } from 'node:fs'
import { dirname } from 'node:path'
import { fileURLToPath } from 'node:url'
import { makeDirectory } from '@kavka/kernel'
import { withoutNodeVariables } from '../node/left-over-variables.ts'
import { hasLocalFeature, localHttpProperties } from '../node/local-console.ts'
import { SUPERVISED_VARIABLE } from '../node/supervisor-channel.ts'
import type { SupervisorRequest, SupervisorResponse } from '../node/supervisor-channel.ts'
import { UsageError } from '../usage-error.ts'
import type { ClusterMember } from './cluster-directory.ts'

/** The exit status of a node's process. */
export interface MemberExit {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
}

/** A node running as a child process. Its log is written to a file next to its data directory. */
export interface MemberProcess {
  readonly member: ClusterMember
  readonly logFile: string
  /** The position in the log file where the output of this run begins. */
  readonly logFromByte: number
  readonly pid: number
  /** Resolves with the node's ready line, or with null if the process exits first. Never rejects. */
  readonly serving: Promise<string | null>
  readonly exited: Promise<MemberExit>
  readonly hasConsole: boolean
  signal(signal: 'SIGTERM' | 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): void
  onRequest(respond: (request: SupervisorRequest) => SupervisorResponse): void
}

/**
 * On Windows, `kill` terminates a process immediately. The nodes therefore share the console on Windows and shut down
 * when Ctrl-C is pressed in it.
 */
const IS_WINDOWS = process.platform === 'win32'

const kavkaCommand = fileURLToPath(new URL('../../bin/kavka.cjs', import.meta.url))

/** Starts `kavka server` with `shared` arguments for each node. Starts none if any log file cannot be opened. */
export function startMembers(members: readonly ClusterMember[], shared: readonly string[]): readonly MemberProcess[] {
  const logs = members.map(openLog)
  return members.map((member, index) => startMember(member, logs[index]!, shared))
}

interface OpenLog {
  readonly path: string
  readonly descriptor: number
  readonly sizeBytes: number
}

function openLog({ name, settings }: ClusterMember): OpenLog {
  const path = `${settings.layout.dataDirectories[0]!}.log`
  try {
    makeDirectory(dirname(path))
    const descriptor = openSync(path, 'a')
    return { path, descriptor, sizeBytes: fstatSync(descriptor).size }
  } catch (error) {
    throw new UsageError(`kavka: cannot write the log file of ${name}: ${(error as Error).message}`)
  }
}

function startMember(member: ClusterMember, log: OpenLog, shared: readonly string[]): MemberProcess {
  const overrides = localHttpProperties(member.settings).flatMap((pair) => ['--override', pair.join('=')])
  const child = spawn(process.execPath, [kavkaCommand, 'server', member.file, ...overrides, ...shared], {
    stdio: ['ignore', 'pipe', log.descriptor, 'ipc'],
    env: { ...withoutNodeVariables(process.env), [SUPERVISED_VARIABLE]: '1' },
    // Ctrl-C signals the whole foreground process group. Only this process may signal the nodes. Otherwise the nodes
    // would treat the SIGTERM from this process as a second signal.
    detached: !IS_WINDOWS,
  })
  closeSync(log.descriptor)
  const exited = new Promise<MemberExit>((resolve) => {
    child.on('exit', (code, signal) => resolve({ code, signal }))
  })
  return {
    member,
    logFile: log.path,
    logFromByte: log.sizeBytes,
    pid: child.pid ?? -1,
    serving: Promise.race([firstLine(child), exited.then(() => null)]),
    exited,
    hasConsole: hasLocalFeature(member.settings, 'kavka.console'),
    // The callback ignores the error that occurs if the node has exited after sending its request.
    onRequest: (respond) =>
      void child.on('message', (request: SupervisorRequest) => child.send(respond(request), () => {})),
    signal: (signal) => {
      if (!IS_WINDOWS || signal === 'SIGKILL') child.kill(signal)
    },
  }
}

function firstLine(child: ChildProcess): Promise<string> {
  return new Promise((resolve) => {
    let text = ''
    child.stdout?.on('data', (chunk: Buffer) => {
      text += chunk.toString()
      if (text.includes('\n')) resolve(text.slice(0, text.indexOf('\n')))
    })
  })
}
