/** The result of checking a node's data directories. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { mistakeInPath, parseProperties, QUORUM_FILE, readPropertiesText } from '@kavka/kernel'
import type { BrokerConfig, ConfigError, NodeLayout } from '@kavka/kernel'

export interface CheckedDataPaths {
  readonly errors: readonly ConfigError[]
  readonly warnings: readonly string[]
}

/**
 * Detects paths that are probably mistakes. A path that already exists causes only a warning, because it may hold data
 * from an earlier run.
 */
export function checkDataPaths(config: BrokerConfig): CheckedDataPaths {
  const places = [
    ...config.logDirs.map((path) => ['log.dirs', path] as const),
    ...(config.logDirs.length > 0 ? [] : config.logDir.map((path) => ['log.dir', path] as const)),
    ...(config.metadataLogDir === null ? [] : [['metadata.log.dir', config.metadataLogDir] as const]),
  ]
  const errors: ConfigError[] = []
  const warnings: string[] = []
  for (const [key, value] of places) {
    const problem = mistakeInPath(value)
    if (problem === null) continue
    if (existsSync(value))
      warnings.push(`${key}=${value} exists but is probably not the intended directory: ${problem}`)
    else errors.push({ key, value, problem })
  }
  return { errors, warnings }
}

/**
 * Returns the stored cluster ID of the first listed voter, of a node of a dynamic quorum, and of a node without static
 * voters. Returns null for the other nodes of a static quorum, because their voter list determines their cluster.
 */
export function clusterIdOnDisk(layout: NodeLayout, nodeId: number): string | null {
  const { voters, isController, metadataDirectory } = layout
  // The first voter may be a single node whose list has been extended. It must not be locked out of its data.
  const isFirst = isController && Math.min(...voters.map((voter) => voter.nodeId)) === nodeId
  if (!isFirst && voters.length > 0 && !existsSync(join(metadataDirectory, QUORUM_FILE))) return null
  return storedClusterId(layout, nodeId)
}

export function storedClusterId({ dataDirectories, metadataDirectory }: NodeLayout, nodeId: number): string | null {
  for (const directory of new Set([metadataDirectory, ...dataDirectories])) {
    const properties = metaPropertiesIn(directory)
    if (Number(properties.get('node.id')) === nodeId && properties.has('cluster.id'))
      return properties.get('cluster.id')!
  }
  return null
}

function metaPropertiesIn(directory: string): ReadonlyMap<string, string> {
  for (const name of existsSync(join(directory, 'meta.properties'))
    ? ['meta.properties', 'meta.properties.backup']
    : []) {
    try {
      return parseProperties(readPropertiesText(join(directory, name)))
    } catch {
      // An unreadable file is restored or reported later, when the node opens the directory during startup.
    }
  }
  return new Map()
}
