/** Runs `kavka server` as a child process with an IPC channel. */
import { spawn } from 'node:child_process'
import type { ChildProcess, SpawnOptions } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import type { FromChild, ToChild } from './messages.ts'

export interface Child {
  readonly pid: number | null
  send(message: ToChild): void
  signal(signal: 'SIGTERM' | 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): void
}

export interface ChildExit {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
  /** The reason why the process could not be created. */
  readonly error?: string
}

export interface ChildEvents {
  message(message: FromChild): void
  exit(exit: ChildExit): void
}

/** On Windows, every signal terminates a process immediately, so only SIGKILL is sent there. */
export const IS_WINDOWS = process.platform === 'win32'

/** The arguments of Node.js that run `kavka server`. */
export const SERVER_ARGUMENTS = [fileURLToPath(new URL('../../bin/kavka.cjs', import.meta.url)), 'server']

export function spawnChild(
  args: readonly string[],
  options: SpawnOptions,
  events: ChildEvents,
): Child & Pick<ChildProcess, 'stdout' | 'stderr'> {
  const child = spawn(process.execPath, args, options)
  const { pid = null, stdout, stderr } = child
  child.on('message', (message: FromChild) => events.message(message))
  // `close` follows the child's last output, which explains a failed start.
  child.on('close', (code, signal) => pid !== null && events.exit({ code, signal }))
  child.on('error', ({ message }) => pid === null && events.exit({ code: null, signal: null, error: message }))
  return {
    pid,
    stdout,
    stderr,
    // The callback ignores the error that occurs if the child has just exited.
    send: (message) => void child.send(message, () => {}),
    signal: (signal) => {
      if (!IS_WINDOWS || signal === 'SIGKILL') child.kill(signal)
    },
  }
}
