/** Connects to a broker as a follower does, through TLS and authentication, without opening a replication stream. */
import type { Scheduler } from '@kavka/kernel'
import type { BrokerEpoch, NodeId } from '@kavka/protocol'
import { SlabPool } from '../http2/receive-memory.ts'
import type { NodeAddress } from '../node-address.ts'
import { credentialsBy } from '../secured-credentials.ts'
import type { NodeSecurity } from '../secured-credentials.ts'
import { NO_LEADER, probedEpochIn, probedNodeIn } from './fetch-call.ts'
import { openFollowerStream } from './follower-stream.ts'

export type ReplicationProbeResult =
  /** The broker at the address accepts this node as a follower. `ip` is the address that the connection used. */
  | {
      readonly kind: 'accepted'
      readonly nodeId: number
      readonly brokerEpoch?: number | undefined
      readonly ip: string
    }
  /** `handshake-failed`: TLS or authentication failed. `closed`: the peer closed the connection without a response. */
  | { readonly kind: 'handshake-failed' | 'closed' | 'unreachable'; readonly reason: string }

export interface ReplicationProbe {
  /** Stays pending after `cancel`. */
  readonly result: Promise<ReplicationProbeResult>
  cancel(): void
}

export function probeReplication(
  address: NodeAddress,
  self: { readonly clusterId: string; readonly nodeId: NodeId },
  { scheduler, security }: { readonly scheduler: Scheduler; readonly security: NodeSecurity },
): ReplicationProbe {
  const { promise: result, resolve: settle } = Promise.withResolvers<ReplicationProbeResult>()
  const credentialsOf = credentialsBy(() => ({
    ...security,
    failed: (error) => {
      security.failed(error)
      settle({ kind: 'handshake-failed', reason: error?.message ?? 'unknown error' })
    },
  }))
  const hello = {
    clusterId: self.clusterId,
    followerId: self.nodeId,
    followerBrokerEpoch: -1 as BrokerEpoch,
    leaderId: NO_LEADER as NodeId,
  }
  const stream = openFollowerStream(
    address,
    hello,
    { scheduler, credentialsOf, slabs: new SlabPool({ slabsMax: 0 }) },
    {
      accepted: () => {},
      frame: () => {},
      turnedAway: (reason) => settle({ kind: 'closed', reason }),
      closed: (reason) => {
        const nodeId = probedNodeIn(reason)
        settle(
          nodeId === null
            ? { kind: 'unreachable', reason }
            : {
                kind: 'accepted',
                nodeId,
                brokerEpoch: probedEpochIn(reason),
                ip: stream.remoteAddress ?? address.host,
              },
        )
      },
    },
  )
  return { result, cancel: () => stream.close() }
}
