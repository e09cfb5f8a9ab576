import { spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts } from '@kavka/testkit'

export interface Sample {
  readonly metric: Readonly<Record<string, string>>
  readonly value: readonly [atSeconds: number, value: string]
}

export interface Alert {
  readonly state: 'pending' | 'firing'
  readonly labels: { readonly alertname: string }
  readonly annotations: { readonly summary: string }
}

/** Runs Debian's Prometheus for the duration of `body`. */
export async function withPrometheus(
  directory: string,
  config: string,
  body: (prometheus: PrometheusServer) => Promise<void>,
): Promise<void> {
  const [port] = await freePorts(1)
  const file = join(directory, 'prometheus.yaml')
  writeFileSync(file, config)
  const server = spawn(
    'prometheus',
    [
      `--config.file=${file}`,
      `--storage.tsdb.path=${join(directory, 'data')}`,
      `--web.listen-address=127.0.0.1:${port}`,
    ],
    { stdio: 'ignore' },
  )
  const ended = new Promise((resolve) => {
    server.once('exit', resolve)
  })
  try {
    await body(new PrometheusServer(`http://127.0.0.1:${port}`))
  } finally {
    server.kill('SIGKILL')
    await ended
  }
}

export class PrometheusServer {
  readonly #address: string

  constructor(address: string) {
    this.#address = address
  }

  /** Throws with Prometheus's error message if the query is invalid. */
  async query(expression: string): Promise<readonly Sample[]> {
    const answer = await fetch(`${this.#address}/api/v1/query?query=${encodeURIComponent(expression)}`)
    const { data, error } = (await answer.json()) as {
      readonly data?: { readonly result: readonly Sample[] }
      readonly error?: string
    }
    if (data === undefined) throw new Error(`${expression}: ${error}`)
    return data.result
  }

  /** Returns the first value, or null if the result is empty. */
  async value(expression: string): Promise<number | null> {
    const [sample] = await this.query(expression)
    return sample === undefined ? null : Number(sample.value[1])
  }

  /** Returns the names of the firing alerts. */
  async firing(): Promise<ReadonlySet<string>> {
    return new Set(
      (await this.alerts()).filter(({ state }) => state === 'firing').map(({ labels }) => labels.alertname),
    )
  }

  async alerts(): Promise<readonly Alert[]> {
    const answer = await fetch(`${this.#address}/api/v1/alerts`)
    return ((await answer.json()) as { readonly data: { readonly alerts: readonly Alert[] } }).data.alerts
  }
}
