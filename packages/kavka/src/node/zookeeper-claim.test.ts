import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import type { AddressInfo, Server } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { settingsOf } from './node-settings.ts'
import { withZooKeeperClaim } from './zookeeper-claim.ts'

let zooKeeper: Server
let connect: string
let directory: string
let removedHosts: string[]

/** Serves create, getData and setData. */
function mockZooKeeper(): Server {
  const znodes = new Map<string, Buffer>()
  function respond(request: Buffer): Buffer {
    const header = Buffer.alloc(16)
    if (request.readInt32BE(4) === 0) return header
    const [opCode, pathEnd] = [request.readInt32BE(8), 16 + request.readInt32BE(12)]
    const path = request.toString('utf8', 16, pathEnd)
    if (opCode === 4) return Buffer.concat([header, znodes.get(path)!, Buffer.alloc(68)])
    if (opCode === 1 && znodes.has(path)) header.writeInt32BE(-110, 12)
    else znodes.set(path, request.subarray(pathEnd, pathEnd + 4 + request.readInt32BE(pathEnd)))
    return header
  }
  return createServer((socket) =>
    socket.on('data', (request: Buffer) => {
      const response = Buffer.concat([Buffer.alloc(4), respond(request)])
      response.writeInt32BE(response.length - 4)
      socket.write(response)
    }),
  )
}

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'kavka-claim-'))
  removedHosts = []
  zooKeeper = mockZooKeeper().listen(0, '127.0.0.1')
  await once(zooKeeper, 'listening')
  connect = `127.0.0.1:${(zooKeeper.address() as AddressInfo).port}`
})

afterEach(() => {
  zooKeeper.close()
  rmSync(directory, { recursive: true })
})

function start(host: string, more: Record<string, string> = {}): Promise<string> {
  const properties = {
    'zookeeper.connect': connect,
    listeners: 'PLAINTEXT://:9092',
    'advertised.listeners': `PLAINTEXT://${host}:9092`,
    'log.dirs': join(directory, host),
    ...more,
  }
  const settings = settingsOf(new Map(Object.entries(properties)))
  return withZooKeeperClaim(settings, (name) => Promise.resolve(!removedHosts.includes(name))).then(
    ({ warnings }) => warnings[settings.warnings.length] ?? 'starts',
    (error: Error) => error.message,
  )
}

const REFUSED = expect.stringMatching(/also uses zookeeper.connect.*KAFKA_CONTROLLER_QUORUM_VOTERS/) as string

test.each([
  ['distinct IDs', ['0', '1', '2']],
  ['generated IDs', ['-1', '-1', '-1']],
])('only one of three brokers with %s starts', async (_, ids) => {
  const results = await Promise.all(ids.map((id, index) => start(`kafka-${index}`, { 'broker.id': id })))
  expect(results.toSorted()).toEqual([REFUSED, REFUSED, 'starts'])
})

test('a single broker starts again with an empty volume, also under a new host name', async () => {
  expect([await start('first'), await start('first')]).toEqual(['starts', 'starts'])
  removedHosts.push('first')
  expect(await start('other', { 'broker.id': '2' })).toEqual(REFUSED)
  expect([await start('second'), await start('third')]).toEqual(['starts', REFUSED])
})

test('a node with data, voters or another chroot starts', async () => {
  await start('first')
  mkdirSync(join(directory, 'old', 'orders-0'), { recursive: true })
  expect(await start('old')).toBe('starts')
  expect(await start('voter', { 'node.id': '2', 'controller.quorum.voters': '2@voter:9093' })).toBe('starts')
  expect(await start('rooted', { 'zookeeper.connect': `${connect}/other` })).toBe('starts')
})

test('a node starts with a warning if the ZooKeeper service was removed', async () => {
  removedHosts.push('127.0.0.1')
  expect(await start('first')).toMatch(/^Cannot check .*no ZooKeeper host name resolves/)
})
