/** The file in which a node records the host that it advertises when its settings name none. */
import { join } from 'node:path'
import { nodeFileSystem, parseProperties, readPropertiesText, replaceFileDurably } from '@kavka/kernel'
import type { NodeLayout } from '@kavka/kernel'

const FILE = 'advertised-host.properties'

export interface StoredHost {
  /** The record applies only under this host name. A volume can move to another container or host. */
  readonly hostName: string
  readonly advertised: string
}

/** Returns null if the file is missing or unreadable, as it is for a user other than the node's. */
export function storedHostOf({ metadataDirectory }: NodeLayout): StoredHost | null {
  try {
    const properties = parseProperties(readPropertiesText(join(metadataDirectory, FILE)))
    const [hostName, advertised] = [properties.get('host.name'), properties.get('advertised.host')]
    return hostName && advertised ? { hostName, advertised } : null
  } catch {
    return null
  }
}

export function storeHost({ metadataDirectory }: NodeLayout, { hostName, advertised }: StoredHost): void {
  const text = `host.name=${hostName}\nadvertised.host=${advertised}\n`
  try {
    replaceFileDurably(nodeFileSystem, join(metadataDirectory, FILE), text)
  } catch {
    // A full disk must not stop the node. A start without the file advertises the host name, and logs a warning.
  }
}
