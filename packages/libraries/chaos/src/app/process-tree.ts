import { spawn, spawnSync } from 'node:child_process'
import type { ChildProcess, SpawnOptions } from 'node:child_process'

const IS_WINDOWS = process.platform === 'win32'

/** A command with its descendants, so that a signal also reaches a program behind `npm start` or a shell script. */
export class ProcessTree {
  readonly child: ChildProcess
  readonly exited: Promise<void>
  /** Completes the sentence "The program …". Null while it runs. */
  exit: string | null = null

  constructor(command: string, args: readonly string[], options: SpawnOptions) {
    this.child = spawn(command, args, { ...options, detached: !IS_WINDOWS })
    const kill = (): void => this.signal('SIGKILL')
    process.on('exit', kill)
    this.exited = new Promise((resolve) => {
      const end = (exit: string): void => {
        kill()
        process.off('exit', kill)
        this.exit ??= exit
        resolve()
      }
      this.child.on('error', (error) => end(`could not be started (${error.message})`))
      this.child.on('exit', (code, signal) =>
        end(code === null ? `was killed by ${signal}` : `exited with code ${code}`),
      )
    })
  }

  get hasFailed(): boolean {
    return this.exit !== null && this.child.exitCode !== 0
  }

  signal(signal: 'SIGTERM' | 'SIGKILL'): void {
    const { pid } = this.child
    if (pid === undefined || this.exit !== null) return
    try {
      if (!IS_WINDOWS) process.kill(-pid, signal)
      else if (this.child.exitCode === null) spawnSync('taskkill', ['/pid', String(pid), '/t', '/f'])
    } catch {
      // The process group is already empty.
    }
  }
}
