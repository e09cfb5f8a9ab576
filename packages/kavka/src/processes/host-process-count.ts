import { availableParallelism, totalmem } from 'node:os'
import type { LoadedNodeSettings } from '../node/node-settings.ts'
import { processCount } from './process-count.ts'
import { furtherDirectoriesOf, namesIn } from './process-names.ts'

/** Applies `kavka.processes` to the cores, the memory and the stored data of this host. */
export function hostProcessCount(settings: LoadedNodeSettings): ReturnType<typeof processCount> {
  const memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity)
  const stored = furtherDirectoriesOf(settings).map((one) => ({ ...one, names: namesIn(one.path) }))
  return processCount(settings.config, { cores: availableParallelism(), memoryBytes }, stored)
}
