/** The IP addresses of the nodes, as their probes of each other see them. */
import type { NodeId } from '@kavka/protocol'
import type { World } from './world.ts'

const STALE_MS_MAX = 8_000

interface Assigned {
  readonly incarnation: number
  readonly ip: string
  readonly resolvesFromMs: number
}

/** Half of the restarts change the address, which then does not resolve for a while. The function returns null then. */
export function changingAddresses(world: World, incarnationOf: (id: NodeId) => number): (id: NodeId) => string | null {
  const random = world.random('addresses')
  const assigned = new Map<NodeId, Assigned>()
  function assign(id: NodeId, incarnation: number): Assigned {
    const former = assigned.get(id)
    const ip = `10.0.${id}.${incarnation}`
    if (former === undefined) return { incarnation, ip, resolvesFromMs: 0 }
    if (former.incarnation === incarnation || random.below(2) === 0) return { ...former, incarnation }
    world.probes.hit('address changed')
    return { incarnation, ip, resolvesFromMs: world.nowMs + random.unit() * STALE_MS_MAX }
  }
  return (id) => {
    const current = assign(id, incarnationOf(id))
    assigned.set(id, current)
    return world.nowMs < current.resolvesFromMs ? null : current.ip
  }
}
