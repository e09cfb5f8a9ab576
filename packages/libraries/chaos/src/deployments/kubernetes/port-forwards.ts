import { connect } from 'node:net'
import { BrokerConnection, NotConnectedError } from '@kavka/client'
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

/** Runs one `kubectl port-forward` for each broker. It exits when its pod restarts, and is replaced on demand. */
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
    const port = await this.#localPort(address.host.split('.')[0]!, address.port).catch((error: unknown) => {
      throw new NotConnectedError(address, errorText(error))
    })
    options.abandoned?.throwIfAborted()
    const dial = () => connect({ host: '127.0.0.1', port, noDelay: true })
    return BrokerConnection.open(address, options, systemScheduler, dial)
  }

  /** A forward stays attached to a deleted pod, even if a new pod has the same name. */
  drop(pod: string): void {
    for (const [key, { child }] of this.#forwards) if (key.startsWith(`${pod}:`)) child.kill()
  }

  readonly close = (): void => {
    this.#isClosed = true
    process.off('exit', this.close)
    for (const { child } of this.#forwards.values()) child.kill()
  }

  async #localPort(pod: string, port: number): Promise<number> {
    if (this.#isClosed) throw new Error('the test has ended')
    if (this.#forwards.size === 0) process.on('exit', this.close)
    const key = `${pod}:${port}`
    const known = this.#forwards.get(key)
    if (known?.child.exitCode === null && known.child.signalCode === null) return known.localPort
    if (known !== undefined && performance.now() - known.startedMs < RESPAWN_MS_MIN) {
      await known.localPort
      throw new Error(`kubectl port-forward lost the connection to pod ${pod}`)
    }
    const child = this.#spawn(pod, port)
    const localPort = localPortOf(child)
    this.#forwards.set(key, { child, localPort, startedMs: performance.now() })
    return localPort
  }
}

function localPortOf(child: Forward['child']): Promise<number> {
  const timer = systemScheduler.after(TOOL_MS_MAX, () => child.kill())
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
