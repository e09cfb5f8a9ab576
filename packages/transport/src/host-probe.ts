import { createSocket } from 'node:dgram'
import { connect, isIP } from 'node:net'
import type { HostProbe } from '@kavka/controller'
import { resolveHost } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import { PROBE_TIMEOUT_MS } from './liveness-probe.ts'
import type { NodeAddress } from './node-address.ts'
import { pauseTolerantTimeout } from './pause-tolerant-timeout.ts'

type HostState = Awaited<ReturnType<HostProbe['probeHost']>>

/** These errors describe the other host or the path to it. Any other error is a problem of this host. */
const SILENT_CODES: ReadonlySet<string | undefined> = new Set(['EHOSTUNREACH', 'EHOSTDOWN', 'ETIMEDOUT'])
/** A router's ICMP message causes these errors, but so does a missing or prohibited route on this host. */
const ROUTE_CODES: ReadonlySet<string | undefined> = new Set(['ENETUNREACH', 'EACCES'])

/**
 * Tests whether the kernel of another node's host responds. A kernel accepts a TCP connection without the help of the
 * process, unless the accept backlog is full. The probe therefore also sends a UDP datagram to the same port, which the
 * kernel rejects with an ICMP message regardless of the backlog.
 *
 * A firewall rejects packets with the same message, so a rejection is a sign of life only if it cannot come from one.
 * The datagram therefore has a TTL of 1, which a router discards before it applies its rules.
 */
export class KernelProbe implements HostProbe {
  readonly #scheduler: Scheduler

  constructor({ scheduler }: { readonly scheduler: Scheduler }) {
    this.#scheduler = scheduler
  }

  /** The timeout starts after the name is resolved, because a slow name server says nothing about the host. */
  async probeHost({ host, port }: NodeAddress): Promise<HostState> {
    const resolved = await resolveHost(host)
    const found = resolved.ok ? resolved.value.addresses : []
    const states = await Promise.all(found.map(({ address }) => this.#probe(address, port)))
    if (states.includes('up')) return 'up'
    if (states.length === 0 || states.includes('inconclusive')) return 'inconclusive'
    return states.includes('refused') ? 'refused' : 'silent'
  }

  #probe(ip: string, port: number): Promise<HostState> {
    return new Promise((resolve) => {
      let isSettled = false
      let tcpError: string | null = null
      let udpState: 'unrouted' | 'routed' | 'sent' = 'unrouted'
      const tcp = connect({ host: ip, port })
      const udp = createSocket(isIP(ip) === 6 ? 'udp6' : 'udp4')
      const timer = pauseTolerantTimeout(this.#scheduler, PROBE_TIMEOUT_MS, () =>
        settle(stateWithoutAnswer(tcpError, { hasRoute: udpState !== 'unrouted' })),
      )
      function settle(state: HostState): void {
        if (isSettled) return
        isSettled = true
        timer.cancel()
        tcp.destroy()
        udp.close()
        resolve(state)
      }
      tcp.once('connect', () => settle('up'))
      tcp.on('error', ({ code = 'unknown' }: NodeJS.ErrnoException) => {
        // A reset follows a completed handshake.
        if (code === 'ECONNRESET') settle('up')
        else tcpError = code
      })
      // The firewall of this host fails the send, and then reports a rejection too.
      udp.on(
        'error',
        ({ code }: NodeJS.ErrnoException) => code === 'ECONNREFUSED' && udpState === 'sent' && settle('up'),
      )
      // Connecting a UDP socket sends nothing. It fails only if this host has no route.
      udp.once('connect', () => {
        if (isSettled) return
        udpState = 'routed'
        udp.setTTL(1)
        udp.send('kavka', (error) => (udpState = error === null ? 'sent' : udpState))
      })
      udp.connect(port, ip)
    })
  }
}

/** Judges a probe that the host has not answered. `tcpError` is null if the connection is still pending. */
export function stateWithoutAnswer(tcpError: string | null, { hasRoute }: { readonly hasRoute: boolean }): HostState {
  if (tcpError === 'ECONNREFUSED') return 'refused'
  if (tcpError === null || SILENT_CODES.has(tcpError)) return 'silent'
  return hasRoute && ROUTE_CODES.has(tcpError) ? 'silent' : 'inconclusive'
}
