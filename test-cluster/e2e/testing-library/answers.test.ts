import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import type { Socket } from 'node:net'
import { gunzipSync } from 'node:zlib'
import { startWatchedCluster as startCluster } from './watched-cluster.ts'
import type { ApiName, Cluster } from '@kavka/kavka/testing'
import { apis, decodeResponse, errorCodesIn, ErrorCode, FrameAssembler } from '@kavka/protocol'

/** A request as Kafka's own library writes it. */
interface Frame {
  readonly kind: 'request' | 'response'
  readonly api: string
  readonly apiKey: number
  readonly version: number
  readonly clientId?: string | null
  readonly hex: string
}

const golden = gunzipSync(
  readFileSync(`${__dirname}/../../../packages/protocol/testdata/golden/frames.jsonl.gz`),
).toString()
const frames = golden
  .trimEnd()
  .split('\n')
  .map((line) => JSON.parse(line) as Frame)

let cluster: Cluster

beforeAll(async () => {
  cluster = await startCluster()
  await cluster.createTopic('orders')
}, 60_000)
afterAll(() => cluster.stop())

async function connected(): Promise<Socket> {
  const [host, port] = cluster.bootstrap[0]!.split(':')
  const socket = connect({ host: host!, port: Number(port), noDelay: true })
  await new Promise((resolve) => socket.once('connect', resolve))
  return socket
}

/** Returns the response to a frame, or null if the connection closes without one. */
async function answerTo(frame: Frame): Promise<Buffer | null> {
  const socket = await connected()
  const assembler = new FrameAssembler({ frameBytesMax: 1 << 20 })
  try {
    return await new Promise((resolve) => {
      socket.on('error', () => resolve(null))
      socket.on('close', () => resolve(null))
      socket.on('data', (chunk: Buffer) => {
        assembler.push(chunk)
        const answer = assembler.next()
        if (Buffer.isBuffer(answer)) resolve(answer)
      })
      socket.write(Buffer.from(frame.hex, 'hex'))
    })
  } finally {
    socket.destroy()
  }
}

test('any error can be injected for every API version', async () => {
  const asked = frames.filter(
    ({ kind, apiKey }) => kind === 'request' && apis.get(apiKey)!.listeners.includes('broker'),
  )
  const wrong: string[] = []
  for (const frame of asked) {
    const name = `${frame.api} ${frame.version}`
    const refused = cluster.answer(frame.api as ApiName, { error: 'POLICY_VIOLATION' })
    const answer = await answerTo(frame)
    refused.cancel()
    // Kafka's sample request has invalid values, so the broker closes the connection regardless of the injected error.
    if (answer === null && (await answerTo(frame)) === null) continue
    expect([name, refused.given]).toEqual([name, 1])
    const codes =
      answer === null
        ? null
        : errorCodesIn(decodeResponse(apis.get(frame.apiKey)!.responseCodec, frame.version, answer).response as object)
    if (codes === null || codes.length === 0 || codes.some((code) => code !== ErrorCode.POLICY_VIOLATION))
      wrong.push(`${name}: ${codes === null ? 'closed' : JSON.stringify(codes)}`)
  }
  expect(wrong).toEqual([])
}, 120_000)

test('a response can be delayed or dropped', async () => {
  const metadata = frames.find(
    ({ kind, api, version, clientId }) => kind === 'request' && api === 'Metadata' && version === 5 && clientId != null,
  )!
  const late = cluster.answer('Metadata', { delayMs: 100 })
  const askedMs = performance.now()
  expect(await answerTo(metadata)).not.toBeNull()
  expect(performance.now() - askedMs).toBeGreaterThan(95)
  const lost = cluster.answer('Metadata', { close: 'before', clientId: metadata.clientId! })
  expect(await answerTo(metadata)).toBeNull()
  expect([late.given, lost.given]).toEqual([1, 1])
  const never = cluster.answer('Metadata', { close: 'before', clientId: 'somebody else' })
  expect(await answerTo(metadata)).not.toBeNull()
  never.cancel()
  expect(never.given).toBe(0)
  // @ts-expect-error The type rejects the name too.
  expect(() => cluster.answer('Product', {})).toThrow('unknown API Product')
  // @ts-expect-error The type rejects the name too.
  expect(() => cluster.answer('Produce', { error: 'NOT_LEADER' })).toThrow('unknown error NOT_LEADER')
}, 60_000)
