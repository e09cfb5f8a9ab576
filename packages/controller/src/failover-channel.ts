import type { NodeId } from '@kavka/protocol'
import { LeaderSessions } from './leader-sessions.ts'
import { servesClients } from './metadata/access/permissions.ts'
import type { ControllerChannel, ControllerReply, ControllerRequest } from './ports.ts'

/**
 * Ends a node's own requests as `unreachable` when another controller is elected. A node sends one heartbeat or ISR
 * change at a time, so a request to a frozen controller would keep it from the successor until the request timeout.
 */
export class FailoverChannel implements ControllerChannel {
  readonly #channel: ControllerChannel
  readonly #inFlight = new LeaderSessions()
  #leaderId: NodeId | null = null

  constructor(channel: ControllerChannel) {
    this.#channel = channel
  }

  setLeader(leaderId: NodeId | null): void {
    this.#leaderId = leaderId
    if (leaderId !== null) this.#inFlight.loseAllBut(leaderId)
  }

  request(request: ControllerRequest, timeoutMs: number): Promise<ControllerReply> {
    const leaderId = this.#leaderId
    const reply = this.#channel.request(request, timeoutMs)
    if (leaderId === null || servesClients(request)) return reply
    return new Promise((resolve, reject) => {
      const abandon = (): void => resolve({ kind: 'unreachable' })
      const tracked = this.#inFlight.track(leaderId, abandon, () => ({ close: () => {} }))
      void reply.then(resolve, reject).finally(() => tracked.close())
    })
  }

  readonly openSession: ControllerChannel['openSession'] = (...args) => this.#channel.openSession(...args)
}
