import type { ConfigResource } from '@kavka/client'
import { ConfigResourceType } from '@kavka/protocol'
import { UsageError } from '../../usage-error.ts'

const TYPES = new Map<string, ConfigResourceType>([
  ['topic', ConfigResourceType.TOPIC],
  ['broker', ConfigResourceType.BROKER],
  ['group', ConfigResourceType.GROUP],
])

/** Parses `topic orders`, `broker 2`, `group shop`, or `broker all` for the cluster-wide defaults. */
export function resourceOf(kind: string, name: string): ConfigResource {
  const type = TYPES.get(kind)
  if (type === undefined)
    throw new UsageError(`kavka: invalid resource type '${kind}': expected topic, broker or group`)
  if (type !== ConfigResourceType.BROKER) return { type, name }
  if (name !== 'all' && !/^\d+$/.test(name))
    throw new UsageError(`kavka: invalid broker '${name}': expected a node.id, or \`all\` for cluster-wide defaults`)
  return { type, name: name === 'all' ? '' : name }
}

export const RESOURCE_ARGUMENTS = '<topic|broker|group> <name>'
