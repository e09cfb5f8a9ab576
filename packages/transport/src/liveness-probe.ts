import type { Socket } from 'node:net'
import { connect } from 'node:net'
import type { LivenessProbe } from '@kavka/controller'
import { lookupBy, resolveHost } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import type { NodeAddress } from './node-address.ts'
import { pauseTolerantTimeout } from './pause-tolerant-timeout.ts'

/** A probe that times out is inconclusive and reports `unknown`. */
export const PROBE_TIMEOUT_MS = 500

export type ProbeResult = Awaited<ReturnType<LivenessProbe['probe']>>

interface ProbeDependencies {
  readonly scheduler: Scheduler
  readonly resolve?: typeof resolveHost
}

/**
 * Distinguishes a dead process from a broken connection by opening a new TCP connection. If the process has died, its
 * host refuses the connection immediately. If a host name has several addresses, the probe counts as refused only if
 * all addresses refuse the connection.
 */
export class TcpLivenessProbe implements LivenessProbe {
  readonly #scheduler: Scheduler
  readonly #resolve: typeof resolveHost

  constructor(_options: Record<string, never>, { scheduler, resolve = resolveHost }: ProbeDependencies) {
    this.#scheduler = scheduler
    this.#resolve = resolve
  }

  probe({ host, port }: NodeAddress, addressAgeMsMax = Infinity): Promise<ProbeResult> {
    return new Promise((resolve) => {
      const startTimer = () => pauseTolerantTimeout(this.#scheduler, PROBE_TIMEOUT_MS, () => settle('unknown'))
      let timer = startTimer()
      let isStale = false
      const lookup = lookupBy(async (name) => {
        const resolved = await this.#resolve(name)
        isStale = resolved.ok && resolved.value.ageMs > addressAgeMsMax
        // The lookup does not count toward the timeout of the connection.
        timer.cancel()
        if (!socket.destroyed) timer = startTimer()
        return resolved
      })
      const socket = connect({ host, port, lookup })
      function settle(result: ProbeResult): void {
        timer.cancel()
        abandon(socket)
        resolve(result)
      }
      socket.once('connect', () => settle('answered'))
      socket.once('error', (error) => settle(isRefusal(error) && !isStale ? 'refused' : 'unknown'))
    })
  }
}

/** Ignores errors that occur after the result is known. */
function abandon(socket: Socket): void {
  socket.on('error', () => {})
  socket.destroy()
}

function isRefusal(error: NodeJS.ErrnoException): boolean {
  if (error instanceof AggregateError) return error.errors.length > 0 && error.errors.every(isRefusal)
  return error.code === 'ECONNREFUSED'
}
