import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '@kavka/testkit'
import { eventually } from '../../support/process/eventually.ts'
import { codeBlocks } from '../code-blocks.ts'
import { JavaProgram } from './java-program.ts'

export const CONNECT_PAGE = 'docs/use/kafka-connect.md'

/** Generous, because the JVMs share the host with three nodes. */
const START_MS_MAX = 120_000

/** A distributed Kafka Connect cluster, with a directory for its connectors' files. */
export class ConnectCluster {
  readonly directory = mkdtempSync(join(tmpdir(), 'kavka-connect-'))
  readonly #workers: JavaProgram[] = []
  #address = ''

  async start(bootstrap: string, workers: number, classpath?: string): Promise<void> {
    for (const port of await freePorts(workers)) {
      const propertiesFile = join(this.directory, `worker-${port}.properties`)
      writeFileSync(
        propertiesFile,
        Object.entries(workerSettings(bootstrap, port))
          .map(([key, value]) => `${key}=${value}\n`)
          .join(''),
      )
      this.#workers.push(
        new JavaProgram('org.apache.kafka.connect.cli.ConnectDistributed', propertiesFile, undefined, classpath),
      )
      this.#address = `http://127.0.0.1:${port}`
    }
    await eventually(async () => (await fetch(this.#address)).ok, {
      ...this.#waiting('the workers serve'),
      withinMs: START_MS_MAX,
    })
  }

  /** Resolves when the connector and its task are running. */
  async run(name: string, config: Readonly<Record<string, string>>): Promise<void> {
    await eventually(
      async () => {
        const { status } = await fetch(`${this.#address}/connectors/${name}/config`, {
          method: 'PUT',
          headers: { 'content-type': 'application/json' },
          body: JSON.stringify(config),
        })
        return status === 200 || status === 201
      },
      { ...this.#waiting(`${name} is taken`), everyMs: 500 },
    )
    await eventually(
      async () => {
        const response = await fetch(`${this.#address}/connectors/${name}/status`)
        const { tasks = [] } = (await response.json()) as { tasks?: readonly { state: string }[] }
        return tasks.length > 0 && tasks.every(({ state }) => state === 'RUNNING')
      },
      this.#waiting(`${name} runs`),
    )
  }

  get outputTail(): string {
    return this.#workers.map(({ outputTail }) => outputTail).join('\n---\n')
  }

  async dispose(): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.kill()))
    rmSync(this.directory, { recursive: true, force: true })
  }

  #waiting(what: string): { what: string; withinMs: number; everyMs: number; fatal: () => boolean } {
    return { what, withinMs: 60_000, everyMs: 200, fatal: () => this.#workers.some(({ hasEnded }) => hasEnded) }
  }
}

/** The manual's settings, with the test's addresses and three settings that shorten the run. */
function workerSettings(bootstrap: string, port: number): Record<string, string> {
  const documented = codeBlocks(CONNECT_PAGE, 'properties')[0]!.trim().split('\n')
  return {
    ...Object.fromEntries(documented.map((line) => line.split('=') as [string, string])),
    'bootstrap.servers': bootstrap,
    listeners: `http://127.0.0.1:${port}`,
    'offset.storage.partitions': '5',
    'offset.flush.interval.ms': '1000',
    'plugin.discovery': 'service_load',
  }
}
