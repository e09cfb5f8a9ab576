/** A client that sends Metadata requests on its own thread, so that a busy load generator does not delay it. */
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { loadClientConfig, readPropertiesFile, securityOf, UNSECURED } from '@kavka/client'
import type { ConnectionSecurity } from '@kavka/client'
import { openConnection } from '../support/client/open-connection.ts'

const INTERVAL_MS = 50

interface Target {
  readonly host: string
  readonly port: number
  /** The client's security settings, if any. */
  readonly propertiesFile: string | null
}

export function securityFrom(propertiesFile: string | null): ConnectionSecurity {
  return propertiesFile === null ? UNSECURED : securityOf(loadClientConfig(readPropertiesFile(propertiesFile)))
}

export class EstablishedClient {
  readonly #worker: Worker

  private constructor(worker: Worker) {
    this.#worker = worker
  }

  /** The client throws if its connection fails or a broker disappears from the metadata. */
  static async connect(target: Target): Promise<EstablishedClient> {
    const worker = new Worker(new URL(import.meta.url), { workerData: target })
    await once(worker, 'message')
    worker.unref()
    return new EstablishedClient(worker)
  }

  /** Returns the slowest round trip since the last call. */
  async takeSlowestMs(): Promise<number> {
    this.#worker.postMessage(null, [])
    const [slowestMs] = (await once(this.#worker, 'message')) as [number]
    return Math.round(slowestMs)
  }

  async close(): Promise<void> {
    await this.#worker.terminate()
  }
}

async function watch({ host, port, propertiesFile }: Target): Promise<never> {
  const connection = await openConnection(host, port, undefined, securityFrom(propertiesFile))
  const brokerCount = async (): Promise<number> => (await connection.request('Metadata', { topics: [] })).brokers.length
  const expected = await brokerCount()
  let slowestMs = 0
  const report = (): void => {
    parentPort!.postMessage(slowestMs, [])
    slowestMs = 0
  }
  parentPort!.on('message', report)
  for (report(); ; await sleep(INTERVAL_MS)) {
    const sentMs = performance.now()
    if ((await brokerCount()) < expected) throw new Error('a broker was fenced')
    slowestMs = Math.max(slowestMs, performance.now() - sentMs)
  }
}

if (!isMainThread) await watch(workerData as Target)
