import type { CommandResult } from '../support/apache-kafka/kafka-tools.ts'

/** One compatibility check for a third-party client. `run` throws if it fails. */
export interface CompatCheck {
  readonly name: string
  run(bootstrap: string): Promise<void>
}

/** A third-party client, with its installation step and its checks. */
export interface CompatSuite {
  readonly name: string
  /** `quick` suites run in CI. */
  readonly pace: 'quick' | 'long'
  /**
   * The suite shares no cluster or installed dependency with other suites. If it is a quick suite, it can therefore run
   * in parallel with them.
   */
  readonly isApart?: true
  /** The checks start their own clusters and do not use the shared one. */
  readonly hasOwnClusters?: true
  /** Installs the client. Throws an error that names any missing prerequisite. */
  install(): Promise<void>
  /** Stops the processes that `install` has started. */
  dispose?(): Promise<void>
  readonly checks: readonly CompatCheck[]
}

/** Returns a unique topic name. */
export function freshName(prefix: string): string {
  return `${prefix}-${Date.now().toString(36)}-${Math.floor(Math.random() * 1e6).toString(36)}`
}

/** Returns stdout, or throws with the command's output if it failed. */
export function succeeded({ stdout, stderr, exitCode }: CommandResult): string {
  if (exitCode !== 0) throw new Error(`exit ${exitCode}\n${stdout}\n${stderr}`)
  return stdout
}

/** Throws an error that shows both values if they differ. */
export function same(actual: unknown, expected: unknown, what: string): void {
  const [left, right] = [JSON.stringify(actual), JSON.stringify(expected)]
  if (left !== right) throw new Error(`${what}: expected ${shorten(right)}, got ${shorten(left)}`)
}

function shorten(text: string | undefined): string {
  return text === undefined || text.length < 2000 ? String(text) : `${text.slice(0, 2000)} …`
}
