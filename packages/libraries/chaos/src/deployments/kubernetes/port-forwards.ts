import { connect } from 'node:net'
import { BrokerConnection, ClientClosedError, isRetriable, NotConnectedError } from '@kavka/client'
import type { Connect } from '@kavka/client'
import { systemScheduler } from '@kavka/kernel'
import { errorText } from '../../error-text.ts'
import { TOOL_MS_MAX } from '../run-tool.ts'
import type { spawnTool } from '../run-tool.ts'

/** While a pod is down, all clients reconnect in a loop. */
const RESPAWN_MS_MIN = 1000

type SpawnForward = (pod: string, port: number) => ReturnType<typeof spawnTool>

interface Forward {
  readonly child: ReturnType<SpawnForward>
  readonly localPort: Promise<number>
  readonly startedMs: number
}

/** Runs one `kubectl port-forward` for each broker, and replaces it after any failure. */
export class PortForwards {
  readonly #spawn: SpawnForward
  /** By `pod:port`. */
  readonly #forwards = new Map<string, Forward>()
  #isClosed = false

  constructor(spawn: SpawnForward) {
    this.#spawn = spawn
  }

  /** A broker's host name starts with the name of its pod. TLS still verifies that host name. */
  readonly connect: Connect = async (address, options) => {
    if (this.#isClosed) throw new ClientClosedError()
    const { child, localPort } = this.#forwardTo(address.host.split('.')[0]!, address.port)
    const port = await localPort.catch((error: unknown) => {
      throw new NotConnectedError(address, errorText(error))
    })
    if (hasEnded(child)) throw new NotConnectedError(address, 'kubectl port-forward lost its connection to the pod')
    options.abandoned?.throwIfAborted()
    const dial = () => connect({ host: '127.0.0.1', port, noDelay: true })
    return BrokerConnection.open(address, options, systemScheduler, dial).catch((error: unknown) => {
      // After a broken connection, kubectl can keep accepting connections without ever forwarding them.
      if (isRetriable(error)) child.kill('SIGKILL')
      throw error
    })
  }

  /** Ends the forwards to a broker that has exited. */
  drop(pod: string): void {
    for (const [key, { child }] of this.#forwards) if (key.startsWith(`${pod}:`)) child.kill('SIGKILL')
  }

  readonly close = (): void => {
    this.#isClosed = true
    process.off('exit', this.close)
    for (const { child } of this.#forwards.values()) child.kill('SIGKILL')
  }

  #forwardTo(pod: string, port: number): Forward {
    if (this.#forwards.size === 0) process.on('exit', this.close)
    const [key, nowMs] = [`${pod}:${port}`, performance.now()]
    const known = this.#forwards.get(key)
    if (known !== undefined && (!hasEnded(known.child) || nowMs - known.startedMs < RESPAWN_MS_MIN)) return known
    const child = this.#spawn(pod, port)
    const forward = { child, localPort: localPortOf(child), startedMs: nowMs }
    this.#forwards.set(key, forward)
    return forward
  }
}

function hasEnded({ killed, exitCode, signalCode }: Forward['child']): boolean {
  return killed || exitCode !== null || signalCode !== null
}

function localPortOf(child: Forward['child']): Promise<number> {
  const timer = systemScheduler.after(TOOL_MS_MAX, () => child.kill('SIGKILL'))
  return new Promise<number>((resolve, reject) => {
    let reason = 'no response'
    child.stderr.on('data', (text: string) => (reason = text.trim()))
    child.stdout.on('data', (text: string) => {
      const port = /127\.0\.0\.1:(\d+) ->/.exec(text)?.[1]
      if (port !== undefined) resolve(Number(port))
    })
    child.on('error', reject)
    child.on('close', () => reject(new Error(`kubectl port-forward failed: ${reason}`)))
  }).finally(() => timer.cancel())
}
