/** `kavka server --check`: finds the mistakes that would stop a node, without writing a file or opening a port. */
import { accessSync, constants, existsSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { createMetrics, describeConfigError, misspelledKeys, silentLogger } from '@kavka/kernel'
import { machineWorld, startErrors } from '@kavka/node'
import { hostProcessCount } from '../processes/host-process-count.ts'
import { planProcesses } from '../processes/process-properties.ts'
import { BUILD } from '../version.ts'
import type { LoadedNodeSettings } from '../node/node-settings.ts'

/** Returns one line per problem. A misspelled key counts as one, although a node would only log a warning. */
export async function problemsOf(settings: LoadedNodeSettings): Promise<readonly string[]> {
  const { layout, givenKeys } = settings
  const world = { ...machineWorld, ...BUILD, metrics: createMetrics(), logger: silentLogger }
  const counted = hostProcessCount(settings)
  const plans = counted.ok && counted.value.count > 1 ? planProcesses(settings, counted.value.count) : counted
  return [
    ...misspelledKeys(givenKeys).map(describeConfigError),
    ...Array.from(new Set([...layout.dataDirectories, layout.metadataDirectory]), unwritableError),
    plans.ok ? null : plans.error,
    ...(await startErrors(settings, world)),
  ].filter((problem) => problem !== null)
}

/** A node creates a missing directory, so the nearest existing parent decides. */
function unwritableError(directory: string): string | null {
  let existing = resolve(directory)
  while (!existsSync(existing)) existing = dirname(existing)
  try {
    accessSync(existing, constants.W_OK)
    return null
  } catch (error) {
    return `cannot write to the data directory ${directory} (${(error as NodeJS.ErrnoException).code}). Check log.dirs and metadata.log.dir, and the permissions of ${existing}`
  }
}
