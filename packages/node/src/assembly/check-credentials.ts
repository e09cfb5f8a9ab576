import { LoggerLevels, DynamicConfig } from '@kavka/broker'
import { emptyImage } from '@kavka/controller'
import { nodeId } from '@kavka/protocol'
import type { NodeSettings } from './node-settings.ts'
import type { NodeDependencies } from './node-parts.ts'
import { secureNode } from './secure-node.ts'
import { votersOf } from './voters.ts'

/** Loads the keys, certificates and passwords as a starting node does. Returns the error that would stop it. */
export async function credentialsError(settings: NodeSettings, world: NodeDependencies): Promise<string | null> {
  const dynamicConfig = new DynamicConfig(
    { ...settings, nodeId: nodeId(settings.config.nodeId), image: emptyImage },
    { logger: world.logger },
  )
  const loggers = new LoggerLevels(world.logger)
  const secured = await secureNode(settings, { ...world, loggers, dynamicConfig, voters: votersOf(settings, null) })
  if (!secured.ok) return secured.error
  secured.value.nodeSecurity.stop()
  return null
}
