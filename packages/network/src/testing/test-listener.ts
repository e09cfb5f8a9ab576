/** An unsecured listener that echoes each frame. */
import { RejectionLog, silentLogger, systemScheduler } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import type { SecretThrottle } from '@kavka/security'
import { withoutSecurity } from '../authentication/endpoint-security.ts'
import { machineNet } from '../sockets/machine-net.ts'
import type { ClientSocket } from '../sockets/net.ts'
import { ConnectionLimits } from '../connections/connection-limits.ts'
import type { BeyondLimit } from '../connections/connection-limits.ts'
import { FairShares } from '../connections/fair-shares.ts'
import { Listener } from '../connections/listener.ts'
import type { ListenerDeps, ListenerOptions } from '../connections/listener.ts'
import { LoginQueue } from '../connections/login-queue.ts'
import { createMemoryPools } from '../connections/memory/memory-pool.ts'
import { PendingLogins } from '../connections/pending-logins.ts'
import type { PipelinedRequest, RequestOutcome } from '../connections/pipeline.ts'
import { ConnectionRateLimit, UNLIMITED_PER_SECOND } from '../connections/quotas/connection-rate-limit.ts'

export interface TestListenerOptions {
  readonly idleMsMax?: number
  readonly connectionsMax?: number
  readonly perIpMax?: number
  readonly descriptorsMax?: number
  readonly scheduler?: Scheduler
  readonly beyondLimit?: BeyondLimit
  readonly net?: ListenerDeps['net']
  readonly security?: ListenerDeps['security']
  readonly greeter?: ListenerDeps['nodes']['greeter']
  readonly acceptGrpc?: (socket: ClientSocket) => void
  readonly requestOf?: (frame: Buffer) => PipelinedRequest
}

export function testListener(options: TestListenerOptions): Listener {
  const {
    idleMsMax = 600_000,
    connectionsMax = 100,
    perIpMax = 100,
    descriptorsMax = Infinity,
    beyondLimit = 'nobody',
  } = options
  const {
    scheduler = systemScheduler,
    net = machineNet,
    requestOf = echo,
    acceptGrpc = null,
    security = withoutSecurity(),
    greeter = null,
  } = options
  const settings: ListenerOptions = {
    name: 'PLAINTEXT',
    role: 'broker',
    securityProtocol: 'PLAINTEXT',
    bindHost: '127.0.0.1',
    bindPort: 0,
    backlog: 50,
    connectionsIdleMsMax: idleMsMax,
    beyondLimit,
    connection: {
      frameBytesMax: 1 << 20,
      requestsInFlightMax: 16,
      requestBytesInFlightMax: 1 << 20,
      replyBytesWaitingMax: 1 << 20,
    },
  }
  const limits = new ConnectionLimits(
    { connectionsMax, connectionsPerIpMax: perIpMax, perIpOverrides: [], connectionsMaxOfListeners: new Map() },
    { logger: silentLogger, descriptorsMax, lookUp: () => Promise.reject(new Error('ENOTFOUND')) },
  )
  const refusals = new RejectionLog({ logger: silentLogger, clock: systemScheduler })
  const nodes = { greeter, refusalOf: () => null, throttleFor: () => anyNumber }
  const pendingLogins = new PendingLogins({ scheduler })
  const perSecondMax = (): number => UNLIMITED_PER_SECOND
  const unlimited = { perSecondMax, perSecondMaxOf: perSecondMax, addresses: { perSecondMax: () => null } }
  const connectionRate = new ConnectionRateLimit({ windowsMax: 11, windowMs: 1_000 }, { scheduler, ...unlimited })
  const deps = { net, scheduler, limits, connectionRate, refusals, security, pendingLogins, nodes }
  const pools = createMemoryPools({ requestBytes: -1, responseBytes: -1 }, { scheduler, logger: silentLogger })
  const shares = new FairShares(scheduler)
  return new Listener(settings, { ...deps, loginQueue: new LoginQueue(deps), pools, shares, requestOf, acceptGrpc })
}

const anyNumber: SecretThrottle = { guess: async (_, { look }) => look() }

function echo(frame: Buffer): PipelinedRequest {
  return answer(() => replyOf(frame))
}

export function answer(run: () => RequestOutcome | Promise<RequestOutcome>): PipelinedRequest {
  return { overlap: 'alone', sizeBytes: 1, run, replied: () => {} }
}

export function replyOf(payload: Buffer): RequestOutcome & { readonly kind: 'reply' } {
  const length = Buffer.alloc(4)
  length.writeInt32BE(payload.length)
  return { kind: 'reply', buffers: [length, payload] }
}

export function framed(payload: Buffer): Buffer {
  const length = Buffer.alloc(4)
  length.writeInt32BE(payload.length)
  return Buffer.concat([length, payload])
}
