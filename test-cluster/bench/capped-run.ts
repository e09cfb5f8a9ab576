/** Runs a cluster under a memory cap, and prints a table with the time, memory and longest stall of each operation. */
import { readFileSync, writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { kavkaCommand } from '../support/process/node-process.ts'
import type { ProcessCluster } from '../support/process/process-cluster.ts'
import { StallProbe } from './stall-probe.ts'

/** Work that follows an operation counts toward its stall and memory, but not toward its time. */
const SETTLE_MS = 1_500

/** For `parseArgs`. `--kavka` is the `kavka.cjs` of another build. */
export const cappedRunOptions = {
  'memory-mb': { type: 'string', default: '512' },
  kavka: { type: 'string', default: kavkaCommand },
} as const

export class CappedRun {
  /** For nodes that are restarted. */
  readonly environment: Readonly<Record<string, string>>
  readonly #cluster: ProcessCluster
  readonly #probe: StallProbe
  readonly #memoryMbMax: number
  readonly #command: string

  constructor(cluster: ProcessCluster, options: { readonly 'memory-mb': string; readonly kavka: string }) {
    this.#cluster = cluster
    this.#probe = new StallProbe(cluster.directory)
    this.#memoryMbMax = Number(options['memory-mb'])
    this.#command = options.kavka
    const inherited = process.env['NODE_OPTIONS'] ?? ''
    this.environment = {
      NODE_OPTIONS: `${inherited} --max-old-space-size=${this.#memoryMbMax} ${this.#probe.nodeOption}`,
    }
  }

  async start(): Promise<void> {
    for (const node of this.#cluster.nodes) Object.assign(node, { command: this.#command }).launch(this.environment)
    await Promise.all(this.#cluster.nodes.map((node) => node.serving()))
  }

  /** Prints the header of the table. Earlier stalls are not reported. */
  async begin(title: string): Promise<void> {
    console.log(
      `${title}\n| operation | time, s | peak memory per node, MB | longest stall, ms |\n|---|---:|---:|---:|`,
    )
    await this.measure('idle', async () => this.#probe.takeLongestMs())
  }

  /** If `run` resolves with a string, it is printed after the row. */
  async measure(operation: string, run: () => Promise<unknown>): Promise<void> {
    const startedMs = performance.now()
    const remark = await run()
    const seconds = ((performance.now() - startedMs) / 1_000).toFixed(2)
    await sleep(SETTLE_MS)
    const megabytes = this.#takePeakMegabytes()
    const row = `| ${operation} | ${seconds} | ${megabytes.toFixed(0)} | ${this.#probe.takeLongestMs().toFixed(0)} |`
    console.log(typeof remark === 'string' ? `${row} ${remark}` : row)
    if (megabytes > this.#memoryMbMax)
      throw new Error(`a node exceeded the memory cap of ${this.#memoryMbMax} MB (--memory-mb)`)
  }

  /** Returns the highest resident memory of any node since the last call. */
  #takePeakMegabytes(): number {
    const peaks = this.#cluster.nodes
      .filter(({ isRunning }) => isRunning)
      .map(({ pid }) => {
        const kibibytes = Number(/^VmHWM:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1])
        // This value resets the peak.
        writeFileSync(`/proc/${pid}/clear_refs`, '5')
        return (kibibytes * 1024) / 1e6
      })
    return Math.max(...peaks)
  }
}
