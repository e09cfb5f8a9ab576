import { execFile } from 'node:child_process'
import { kavkaCommand } from './node-process.ts'

export interface CommandRun {
  /** Null if the command was killed. */
  readonly status: number | null
  readonly stdout: string
  readonly stderr: string
}

/** `kavka restore` would outlive a failed test, because it waits for an unreachable cluster. */
const TIMEOUT_MS = 90_000

/** Runs `kavka LINE` without blocking the clients and proxies of this process. */
export function runKavka(bootstrap: string, line: string): Promise<CommandRun> {
  return new Promise((resolve) => {
    const words = [kavkaCommand, ...line.split(' '), '--brokers', bootstrap]
    const child = execFile(process.execPath, words, { timeout: TIMEOUT_MS }, (_error, stdout, stderr) =>
      resolve({ status: child.exitCode, stdout, stderr }),
    )
  })
}
