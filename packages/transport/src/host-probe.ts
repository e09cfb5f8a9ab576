import { createSocket } from 'node:dgram'
import { lookup } from 'node:dns/promises'
import { connect, isIP } from 'node:net'
import type { HostProbe } from '@kavka/controller'
import type { Scheduler } from '@kavka/kernel'
import { PROBE_TIMEOUT_MS } from './liveness-probe.ts'
import type { NodeAddress } from './node-address.ts'
import { pauseTolerantTimeout } from './pause-tolerant-timeout.ts'

type HostState = Awaited<ReturnType<HostProbe['probeHost']>>

/** Errors that the network reports about the other host. Any other error is a problem of this host. */
const SILENT_CODES: ReadonlySet<string | undefined> = new Set(['EHOSTUNREACH', 'EHOSTDOWN', 'ETIMEDOUT'])

/**
 * Tests whether the kernel of another node's host responds. A kernel accepts or refuses a TCP connection without the
 * help of the process, unless the accept backlog is full. The probe therefore also sends a UDP datagram to the same
 * port, which the kernel rejects with an ICMP message regardless of the backlog.
 */
export class KernelProbe implements HostProbe {
  readonly #scheduler: Scheduler

  constructor({ scheduler }: { readonly scheduler: Scheduler }) {
    this.#scheduler = scheduler
  }

  /** The timeout starts after the name is resolved, because a slow name server says nothing about the host. */
  async probeHost({ host, port }: NodeAddress): Promise<HostState> {
    const found = isIP(host) === 0 ? await lookup(host, { all: true }).catch(() => []) : [{ address: host }]
    const states = await Promise.all(found.map(({ address }) => this.#probe(address, port)))
    if (states.includes('up')) return 'up'
    return states.length > 0 && states.every((state) => state === 'silent') ? 'silent' : 'inconclusive'
  }

  #probe(ip: string, port: number): Promise<HostState> {
    return new Promise((resolve) => {
      let isSettled = false
      let withoutAnswer: HostState = 'silent'
      const tcp = connect({ host: ip, port })
      const udp = createSocket(isIP(ip) === 6 ? 'udp6' : 'udp4')
      const timer = pauseTolerantTimeout(this.#scheduler, PROBE_TIMEOUT_MS, () => settle(withoutAnswer))
      function settle(state: HostState): void {
        if (isSettled) return
        isSettled = true
        timer.cancel()
        tcp.destroy()
        udp.close()
        resolve(state)
      }
      tcp.once('connect', () => settle('up'))
      tcp.on('error', ({ code }: NodeJS.ErrnoException) => {
        if (code === 'ECONNREFUSED' || code === 'ECONNRESET') settle('up')
        else if (!SILENT_CODES.has(code)) withoutAnswer = 'inconclusive'
      })
      // Firewalls often block UDP, so only an answer counts.
      udp.on('error', ({ code }: NodeJS.ErrnoException) => code === 'ECONNREFUSED' && settle('up'))
      udp.once('connect', () => isSettled || udp.send('kavka'))
      udp.connect(port, ip)
    })
  }
}
