/** The network as followers see it. A firewall can close a broker's port while its controller traffic continues. */
import type { Network } from '@kavka/testkit'

/** The time after which a real follower closes a connection that receives nothing. */
const SILENCE_MS_MAX = 3_000

export class BrokerPorts {
  readonly closed = new Set<number>()
  readonly #network: Network

  constructor(network: Network) {
    this.#network = network
  }

  knock(from: number, to: number): ReturnType<Network['knock']> {
    return this.closed.has(to) ? 'silent' : this.#network.knock(from, to)
  }

  connect(from: number, to: number, events: Parameters<Network['connect']>[2]) {
    let hasLostData = false
    const pass = (deliver: () => void): void => {
      if (hasLostData) return
      if (!this.closed.has(to)) return deliver()
      hasLostData = true
      this.#network.later(SILENCE_MS_MAX, () => connection.break(null, 0))
    }
    const connection = this.#network.connect(from, to, { ...events, accepted: () => pass(() => events.accepted()) })
    return {
      get isOpen() {
        return connection.isOpen
      },
      toTarget: (deliver: () => void) => connection.toTarget(() => pass(deliver)),
      toOpener: (deliver: () => void) => connection.toOpener(() => pass(deliver)),
      close: (by: number) => connection.close(by),
    }
  }
}
