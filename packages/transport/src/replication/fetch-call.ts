/** The `Replication.Fetch` call, shared by client and server. */
export const FETCH_PATH = '/kavka.internal.v1.Replication/Fetch'

/** The leader ID of a probe. Every broker rejects it, and the rejection names the broker. */
export const NO_LEADER = -1

/** Do not change this text. Probes parse it, including probes from other releases. */
export function wrongLeaderText(nodeId: number, leaderId: number, brokerEpoch?: number): string {
  return `${brokerEpoch === undefined ? '' : `broker epoch ${brokerEpoch}: `}this is node ${nodeId}, not ${leaderId}`
}

/** Returns the broker epoch of the process that responded to a probe: -1 if it is not registered. 0.7.0 sends none. */
export function probedEpochIn(status: string): number | undefined {
  const [, epoch] = /broker epoch (-?\d+): this is node/.exec(status) ?? []
  return epoch === undefined ? undefined : Number(epoch)
}

/** Returns the ID of the node that responded to a probe, or null if the status is a different kind of rejection. */
export function probedNodeIn(status: string): number | null {
  const [, id] = /this is node (\d+), not -1$/.exec(status) ?? []
  return id === undefined ? null : Number(id)
}
