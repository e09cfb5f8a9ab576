import { formatDuration } from '@kavka/kernel'
import { Option } from 'commander'
import type { Command } from 'commander'
import { ClientError, fencedBrokers, throwUnlessNone, UnsupportedVersionError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { skipUnreadableChange } from '@kavka/operations'
import type { Change } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import { table } from '../../output/table.ts'
import { changeCommand, runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'
import { formatSize } from '../../units.ts'
import { UsageError } from '../../usage-error.ts'
import { rateParser } from '../placement/operation-command.ts'
import { brokerId } from './broker-id.ts'

const POLL_MS = 500

interface ScrubOptions extends ChangeOptions {
  readonly status?: true
  readonly detach?: true
  readonly throttle?: number
  readonly skipUnreadable?: string
}

type Directory = Awaited<ReturnType<typeof request>>[number]

interface BrokerScrub {
  readonly id: number
  /** Why the result is incomplete. */
  readonly error: string | null
  readonly logDirs: readonly Directory[]
}

interface ScrubRequest {
  readonly start: boolean
  /** -1 stands for the broker's setting. */
  readonly bytesPerSecond: number
}

/** No broker IDs stand for all. */
type Pass = { readonly brokers: readonly number[] } & Pick<ScrubRequest, 'bytesPerSecond'>

const scrubChange: Change<Pass, readonly BrokerScrub[], Pass, BrokerScrub[]> = {
  read: async (client, { brokers }, isShown) =>
    isShown ? begin(client, brokers, { start: false, bytesPerSecond: -1 }) : [],
  plan: (pass, brokers) => ({
    summary: 'Verify the segments of brokers',
    targets: [],
    effects: brokers.flatMap(({ id, logDirs }) =>
      logDirs
        .filter(({ state }) => state !== 'offline')
        .map(({ path }) => ({ kind: 'affects', text: `Broker ${id} reads ${path}, and repairs corrupt segments.` })),
    ),
    unknown: brokers.flatMap(({ id, error }) => (error === null ? [] : `Broker ${id} is not verified: ${error}.`)),
    refusals: [],
    steps: pass,
  }),
  apply: (client, { brokers, bytesPerSecond }) => begin(client, brokers, { start: true, bytesPerSecond }),
}

export function addScrubCommand(broker: Command): void {
  changeCommand(
    broker,
    'scrub [broker-ids...]',
    'verify the segments of brokers now (default: all); the exit code is 1 if any are corrupt or were not verified',
  )
    .addOption(new Option('--status', 'only show the running or last pass').conflicts(['detach', 'throttle', 'dryRun']))
    .option('--detach', 'return once the pass has started')
    .option(
      '--throttle <size>',
      'bytes per second for each log directory (default: kavka.scrub.bytes.per.second)',
      rateParser('--throttle'),
    )
    .addOption(
      new Option(
        '--skip-unreadable <topic-partition>',
        'instead of a pass, give up the records of a partition, such as orders-0, that no replica can read',
      ).conflicts(['status', 'detach', 'throttle']),
    )
    .action((texts: readonly string[], options: ScrubOptions) => {
      const named = texts.map(brokerId)
      const { skipUnreadable: partition } = options
      return runAndPrint(options, async (client) => {
        if (partition !== undefined) return skipUnreadable(client, named, partition, options)
        const resultOf = (brokers: readonly BrokerScrub[]) => {
          if (brokers.some(hasProblem) && options.embedding === undefined) process.exitCode = 1
          return { json: brokers, text: textOf(brokers) }
        }
        if (options.status === true) return resultOf(await begin(client, named, { start: false, bytesPerSecond: -1 }))
        const input = { brokers: named, bytesPerSecond: options.throttle ?? -1 }
        return runChange(client, options, scrubChange, input, async (started) =>
          resultOf(options.detach === true ? started : await untilEnded(client, started)),
        )
      })
    })
}

async function selectBrokers(client: KafkaClient, named: readonly number[]) {
  const running = (await client.refresh([])).brokers.map(({ nodeId }) => nodeId as number)
  const all = [...new Set([...running, ...(await fencedBrokers(client))])].toSorted((a, b) => a - b)
  const unknown = named.find((id) => !all.includes(id))
  if (unknown !== undefined) throw new UsageError(`kavka: broker ${unknown} does not exist; brokers: ${all.join(', ')}`)
  return { running, selected: all.filter((id) => named.length === 0 || named.includes(id)) }
}

async function skipUnreadable(client: KafkaClient, named: readonly number[], partition: string, options: ScrubOptions) {
  const { running, selected } = await selectBrokers(client, named)
  const input = { partition, brokers: selected.filter((one) => running.includes(one)) }
  return runChange(client, options, skipUnreadableChange, input, (brokers) => ({
    json: { partition, brokers },
    text:
      `Skipping the unreadable records of ${partition} on broker ${brokers.join(', ')}, unless another replica has them. ` +
      'The segment files are set aside, and the leader logs the offsets as records-lost.\n',
  }))
}

async function begin(client: KafkaClient, named: readonly number[], body: ScrubRequest): Promise<BrokerScrub[]> {
  const { running, selected } = await selectBrokers(client, named)
  const beginOne = async (id: number): Promise<BrokerScrub> => {
    if (!running.includes(id)) return { id, error: 'it is not running', logDirs: [] }
    try {
      return { id, error: null, logDirs: await request(client, id, body) }
    } catch (error) {
      if (!(error instanceof UnsupportedVersionError)) throw error
      return { id, error: 'it runs Apache Kafka or a version of Kavka without a scrubber', logDirs: [] }
    }
  }
  return Promise.all(selected.map(beginOne))
}

async function untilEnded(client: KafkaClient, started: BrokerScrub[]): Promise<BrokerScrub[]> {
  let brokers = started
  while (brokers.some(isRunning)) {
    const sum = (key: 'readBytes' | 'totalBytes'): string | null =>
      formatSize(brokers.flatMap(({ logDirs }) => logDirs).reduce((bytes, one) => bytes + one[key], 0))
    if (process.stderr.isTTY) process.stderr.write(`Read ${sum('readBytes')} of ${sum('totalBytes')}\u001B[K\r`)
    await client.pause(POLL_MS)
    brokers = await Promise.all(brokers.map((one) => poll(client, one)))
  }
  if (process.stderr.isTTY) process.stderr.write('\u001B[K')
  return brokers
}

/** One failed broker must not cost the findings of hours. */
async function poll(client: KafkaClient, before: BrokerScrub): Promise<BrokerScrub> {
  if (!isRunning(before)) return before
  try {
    const current = await request(client, before.id, { start: false, bytesPerSecond: -1 })
    // A directory that has finished may already run its next scheduled pass.
    const logDirs = before.logDirs.map((one) =>
      one.state === 'running' ? current.find(({ path, requested }) => path === one.path && requested) : one,
    )
    if (logDirs.every((one) => one !== undefined)) return { ...before, logDirs }
    return { ...before, error: 'it restarted during the pass; run the command again' }
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    return { ...before, error: error.message }
  }
}

async function request(client: KafkaClient, id: number, body: ScrubRequest) {
  const response = await client.toBroker(id, 'ScrubLogs', body, { errorOf: () => ErrorCode.NONE })
  throwUnlessNone(response.errorCode, response.errorMessage)
  return response.directories.map((one) => ({
    path: one.path,
    state: one.state,
    lastPassAgeMs: one.lastPassAgeMs < 0 ? null : one.lastPassAgeMs,
    requested: one.isRequested,
    readBytes: one.readBytes,
    totalBytes: one.totalBytes,
    corruptSegments: one.corruptSegments,
    findings: one.findings,
  }))
}

function isRunning({ error, logDirs }: BrokerScrub): boolean {
  return error === null && logDirs.some(({ state }) => state === 'running')
}

function hasProblem({ error, logDirs }: BrokerScrub): boolean {
  return error !== null || logDirs.some(({ state, corruptSegments }) => state === 'offline' || corruptSegments > 0)
}

function textOf(brokers: readonly BrokerScrub[]): string {
  const directories = brokers.flatMap(({ id, logDirs }) => logDirs.map((one) => ({ id, ...one })))
  const rows = directories.map((one) => [
    one.id,
    one.path,
    one.state,
    formatSize(one.readBytes),
    formatSize(one.totalBytes),
    one.corruptSegments,
    one.lastPassAgeMs === null ? 'never' : `${formatDuration(one.lastPassAgeMs)} ago`,
  ])
  const notes = directories.flatMap(({ id, findings }) => findings.map((finding) => `Broker ${id}: ${finding}`))
  if (notes.length > 0) notes.push('The repair starts automatically. Follow it with `kavka cluster health`.')
  for (const { id, error } of brokers) if (error !== null) notes.push(`No complete result from broker ${id}: ${error}`)
  const summary = table(['BROKER', 'DIRECTORY', 'STATE', 'READ', 'SIZE', 'CORRUPT', 'LAST-PASS'], rows)
  return notes.length === 0 ? summary : `${summary}\n${notes.join('\n')}\n`
}
