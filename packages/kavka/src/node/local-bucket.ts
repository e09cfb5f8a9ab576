/** The default bucket of nodes that run on one host for development. Its directory is created by the first write. */
import { existsSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { mistakeInPath } from '@kavka/kernel'
import type { NodeSettings } from '@kavka/node'

const URL_KEY = 'kavka.bucket.url'
const NAME = 'kavka-bucket'

/** A single node keeps the bucket in its data directory, so that the two are moved and deleted together. */
export function bucketOfSingleNode(dataDirectory: string): readonly [string, string] {
  return settingFor(resolve(dataDirectory, NAME))
}

/**
 * The nodes of a local cluster share a directory next to their data directories, unless one of them sets the URL. An
 * existing directory is preferred, so that the choice survives the addition of a node.
 */
export function bucketOfLocalCluster(nodes: readonly NodeSettings[]): readonly (readonly [string, string])[] {
  if (nodes.some(({ explicit }) => explicit.has(URL_KEY))) return []
  const candidates = nodes.map(({ layout }) => resolve(dirname(resolve(layout.dataDirectories[0]!)), NAME))
  return [settingFor(candidates.find((path) => existsSync(path)) ?? candidates[0]!)]
}

/** An unusual path would be rejected as a mistake, so it is written as a URL. */
function settingFor(path: string): readonly [string, string] {
  return [URL_KEY, mistakeInPath(path) === null ? path : pathToFileURL(path).href]
}
