/** The validation that a starting node and `kavka server --check` share. It writes no file and opens no port. */
import { LoggerLevels, DynamicConfig } from '@kavka/broker'
import { emptyImage } from '@kavka/controller'
import { AssertionError } from '@kavka/kernel'
import type { QuorumFile } from '@kavka/kernel'
import { nodeId } from '@kavka/protocol'
import { httpApiErrors } from './http-apis.ts'
import { kafkaDataError } from './kafka-data.ts'
import { misplacedMetadataError, secondLogError } from './metadata-directory.ts'
import { unmountedMetadataError } from './node-disks.ts'
import type { DiskWorld } from './node-disks.ts'
import type { NodeSettings } from './node-settings.ts'
import type { NodeDependencies } from './node-parts.ts'
import { spellingErrors } from './principal-spelling.ts'
import { secureNode } from './secure-node.ts'
import { readQuorumFile, unreachableControllerError, votersOf } from './voters.ts'

/** A check that needs neither the logs nor another node belongs here, so that `--check` runs it too. */
export function settingsErrors(
  settings: NodeSettings,
  quorumFile: QuorumFile | null,
  deps: DiskWorld & { readonly dynamicConfig: DynamicConfig },
): string[] {
  const { layout } = settings
  const { fs, dynamicConfig } = deps
  return [
    unreachableControllerError(layout, quorumFile),
    unmountedMetadataError(layout, deps) ??
      kafkaDataError(new Set([...layout.dataDirectories, layout.metadataDirectory]), fs) ??
      misplacedMetadataError(layout, fs) ??
      secondLogError(layout, fs),
    ...spellingErrors(settings),
    ...httpApiErrors(settings, dynamicConfig),
  ].filter((error) => error !== null)
}

/** Runs the steps of a start that precede the first write, and returns the errors that would stop the node. */
export async function startErrors(settings: NodeSettings, world: NodeDependencies): Promise<string[]> {
  const dynamicConfig = new DynamicConfig(
    { ...settings, nodeId: nodeId(settings.config.nodeId), image: emptyImage },
    { logger: world.logger },
  )
  const deps = { ...world, dynamicConfig, loggers: new LoggerLevels(world.logger) }
  try {
    const quorumFile = readQuorumFile(settings.layout, world.fs)
    const errors = settingsErrors(settings, quorumFile, deps)
    const secured = await secureNode(settings, { ...deps, voters: votersOf(settings, quorumFile) })
    if (!secured.ok) return [...errors, secured.error]
    secured.value.nodeSecurity.stop()
    return errors
  } catch (error) {
    if (error instanceof AssertionError) throw error
    return [(error as Error).message]
  }
}
