import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { freshName, same } from '../check.ts'
import { pythonWith } from '../python-environment.ts'
import type { Release } from './release.ts'

const PARTITIONS = '12'

interface LoadResult {
  readonly acknowledged: number
  readonly lost: number
  readonly failed: number
  readonly errors: readonly string[]
  /** The longest time from sending a record to its acknowledgment. */
  readonly stallMs: number
  readonly stallEndMs: number
  readonly version: string
}

/** Runs `change` while producer.py writes. Checks that no write fails or is lost, and returns the longest stall. */
export async function underLoad(
  release: Release,
  title: string,
  change: () => Promise<unknown>,
  clientSettings: Record<string, string> = {},
): Promise<number> {
  const topic = freshName('orders')
  await release.kavka('topic', 'create', topic, '--partitions', PARTITIONS)
  const script = fileURLToPath(new URL('producer.py', import.meta.url))
  const producer = release.kubernetes.spawn([
    pythonWith('confluent-kafka'),
    script,
    release.bootstrap,
    topic,
    PARTITIONS,
    JSON.stringify(clientSettings),
  ])
  const log = text(producer.stderr)
  const lines = createInterface(producer.stdout)[Symbol.asyncIterator]()
  async function nextLine(): Promise<string> {
    const line = await lines.next()
    if (line.done === true) throw new Error(`the producer has ended: ${await log}`)
    return line.value
  }
  await nextLine()
  const startedMs = performance.now()
  await change().finally(() => producer.stdin.end())
  const seconds = Math.round((performance.now() - startedMs) / 1_000)
  const { acknowledged, lost, failed, errors, stallMs, stallEndMs, version } = JSON.parse(
    await nextLine(),
  ) as LoadResult
  console.log(
    `  ${title}: ${seconds} s, ${acknowledged} records acknowledged, ${lost} lost, ${failed} failed, longest stall ${stallMs} ms until ${new Date(stallEndMs).toISOString()} (librdkafka ${version})`,
  )
  same([lost, failed], [0, 0], `${title}: lost and failed records ${errors.join()}`)
  return stallMs
}
