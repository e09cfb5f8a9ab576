import type { Random, Scheduler } from '@kavka/kernel'
import type { Sandbox, SandboxOptions } from './sandbox.ts'

export interface AppOptions {
  readonly command: readonly string[]
  /** Null for a program that only produces. */
  readonly input: string | null
  readonly outputs: readonly string[]
  /** A shell command that prints the IDs of the processed records. */
  readonly check: string | null
  /** The template of an input record's value. */
  readonly record: string
  readonly partitions: number
  readonly port: number | null
  readonly experiments: readonly string[]
  readonly exactlyOnce: boolean
  /** How long the program may make no progress. */
  readonly timeoutMs: number
  readonly reportDirectory: string
}

export interface AppDeps {
  readonly scheduler: Scheduler
  readonly random: Random
  readonly signal: AbortSignal
  readonly startSandbox: (options: SandboxOptions) => Promise<Sandbox>
  /** The command line that runs only this experiment. */
  readonly repeatCommand: (experiment: string) => string
  readonly progress: (line: string) => void
}
