/**
 * Checks that a host is reachable before gRPC connects to it. grpc-js cannot abort a TCP handshake, which the kernel
 * would retry for two minutes.
 */
import { connect, isIP } from 'node:net'
import { ADDRESS_ATTEMPTS } from '@kavka/kernel'
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import type { NodeAddress } from './node-address.ts'
import { pauseTolerantTimeout } from './pause-tolerant-timeout.ts'

/**
 * If a host is reachable, its kernel completes a handshake within one round trip, even if the host's processes are
 * busy.
 */
export const HANDSHAKE_MS_MAX = 1_000

/** Gives a host's first address most of `HANDSHAKE_MS_MAX`, and leaves the rest for the next address. */
export const NODE_ADDRESS_ATTEMPTS = { ...ADDRESS_ATTEMPTS, autoSelectFamilyAttemptTimeout: 800 } as const

export interface ReachabilityCheck {
  /**
   * Resolves when the host accepts the connection. Rejects if it refuses, after `HANDSHAKE_MS_MAX`, or when canceled.
   */
  readonly answered: Promise<void>
  cancel(): void
}

/** Opens a TCP connection and closes it again. DNS resolution has no timeout. */
export function checkReachability(
  { host, port }: NodeAddress,
  { scheduler }: { readonly scheduler: Scheduler },
): ReachabilityCheck {
  const socket = connect({ host, port, ...NODE_ADDRESS_ATTEMPTS })
  const answered = new Promise<void>((resolve, reject) => {
    let timer: TimerHandle | null = null
    function startTimer(): void {
      timer ??= pauseTolerantTimeout(scheduler, HANDSHAKE_MS_MAX, () =>
        socket.destroy(new Error(`no connection within ${HANDSHAKE_MS_MAX} ms`)),
      )
    }
    if (isIP(host) !== 0) startTimer()
    else socket.once('lookup', startTimer)
    socket.once('connect', () => {
      resolve()
      socket.destroy()
    })
    socket.on('error', reject)
    socket.once('close', () => {
      timer?.cancel()
      reject(new Error('the reachability check was canceled'))
    })
  })
  return { answered, cancel: () => void socket.destroy() }
}
