/** A mutant is a deliberate bug, together with the scripted test that detects it. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

export const projectRoot = join(import.meta.dirname, '..', '..')

interface Patch {
  readonly file: string
  /** Must occur exactly once. */
  readonly find: string
  readonly replace: string
}

export interface Mutant extends Patch {
  readonly name: string
  /** Patches that remove other safeguards, which would mask the bug. */
  readonly also?: readonly Patch[]
  /** The test file. It must run the mutated code inside Jest, not in a child process. */
  readonly test: string
  /** A part of the test's title. If it selects several cases of a table, one of them must fail. */
  readonly title: string
}

/** Returns the patched text of each file by its absolute path. Throws if a patch no longer applies. */
export function mutatedSources(mutant: Mutant): Map<string, string> {
  const sources = new Map<string, string>()
  for (const { file, find, replace } of [mutant, ...(mutant.also ?? [])]) {
    const path = join(projectRoot, file)
    const parts = (sources.get(path) ?? readFileSync(path, 'utf8')).split(find)
    if (parts.length !== 2)
      throw new Error(
        `Update mutant "${mutant.name}": ${file} contains this text ${parts.length - 1} times instead of once: ${find}`,
      )
    sources.set(path, parts.join(replace))
  }
  return sources
}
