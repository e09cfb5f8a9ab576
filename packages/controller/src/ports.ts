import type { LeaderEpoch, NodeId, Uuid } from '@kavka/protocol'
import type { Endpoint } from './metadata/image.ts'

/**
 * A request for the active controller, using Kafka's message schemas. Admin requests forwarded by a broker, requests
 * sent to a controller listener (KIP-919) and a broker's own requests all take this path. The APIs are listed in
 * `quorum-controller/request-operations.ts`.
 */
export interface ControllerRequest {
  readonly apiKey: number
  readonly apiVersion: number
  /** Decoded request message of that API. */
  readonly body: unknown
  /** The original client's principal. Authorization uses it, not the principal of the forwarding broker. */
  readonly principal: string
  readonly clientId: string
  readonly clientHost: string
  readonly listener: string
  /**
   * The IDs of the topics named in the body, resolved when the request arrived. They prevent a retry from deleting a
   * recreated topic. If absent, topics are matched by name alone.
   */
  readonly topicIds?: readonly Uuid[]
  /**
   * The quorum epoch of the controller to which the request was sent. A leader in a later epoch rejects the request,
   * because the sender has since retried elsewhere and the request may be stale. The field is absent in direct
   * requests, and some senders do not set it.
   */
  readonly leaderEpoch?: LeaderEpoch
}

export type ControllerReply =
  | { readonly kind: 'answered'; readonly body: unknown }
  /** This node is not the active controller and did nothing. Retry on `leaderId`, or wait for a leader. */
  | { readonly kind: 'not-controller'; readonly leaderId: NodeId | null }
  /** The connection failed or timed out. The request may or may not have been applied. */
  | { readonly kind: 'unreachable' }

/**
 * A node's channel to the active controller, implemented by the transport package. Calls are local if the controller is
 * in this process.
 */
export interface ControllerChannel {
  request(request: ControllerRequest, timeoutMs: number): Promise<ControllerReply>
  /**
   * Opens a registered broker's liveness stream to the active controller. The stream carries no data. When it breaks,
   * the controller probes the broker, and the broker looks for the new controller.
   */
  openSession(
    session: { readonly brokerId: NodeId; readonly brokerEpoch: number },
    onClosed: () => void,
  ): { close(): void }
}

/** The interface through which the transport calls this process's quorum controller. */
export interface ControllerService {
  handle(request: ControllerRequest): Promise<ControllerReply>
  sessionOpened(brokerId: NodeId, brokerEpoch: number): void
  /** Called when the liveness stream of that incarnation ends for any reason. */
  sessionLost(brokerId: NodeId, brokerEpoch: number): void
}

/** Checks whether a port is still open, to distinguish a broken stream from a dead process. */
export interface LivenessProbe {
  /**
   * `refused`: the host refused the connection. `unknown`: a timeout, an unreachable host, or a refusal at an address
   * that no lookup has confirmed within `addressAgeMsMax`. All of these are inconclusive.
   */
  probe(endpoint: ProbeAddress, addressAgeMsMax?: number): Promise<'refused' | 'answered' | 'unknown'>
}

export type ProbeAddress = Pick<Endpoint, 'host' | 'port'>

/** Checks whether a host is running, regardless of the state of its processes. */
export interface HostProbe {
  /**
   * `refused`: the only answer was a rejection, from the host or from a firewall on the way.
   * `inconclusive`: the probe could not be sent, for example because the name did not resolve.
   */
  probeHost(address: ProbeAddress): Promise<'up' | 'refused' | 'silent' | 'inconclusive'>
}
