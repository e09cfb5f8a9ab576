/** The S3 client and `kavka doctor` against MinIO. No test can reach a host other than this one. */
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { OBJECT_BYTES_MAX } from '@kavka/kernel'
import { openObjectStore, probeBucket } from '@kavka/object-store'
import { bucketSettings, onLoopback, sessionCredentials, TEST_KEYS } from '@kavka/object-store/testing'
import type { SessionCredentials } from '@kavka/object-store/testing'
import { freePorts, objectStoreConformance } from '@kavka/testkit'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { S3Server, TEST_BUCKET, TEST_REGION } from '../../support/bucket/s3-server.ts'

/** The first run downloads the server. */
const START_MS = 300_000
jest.setTimeout(30_000)

const directory = mkdtempSync(join(tmpdir(), 'kavka-doctor-'))
let server: S3Server
let prefixes = 0

beforeAll(async () => void (server = await S3Server.start({ program: 'minio', proxy: true })), START_MS)
afterAll(async () => {
  rmSync(directory, { recursive: true })
  await server.stop()
})

objectStoreConformance('MinIO', async () => ({ store: server.open(`run/${prefixes++}`, { pageSize: 3 }), pageSize: 3 }))

const settingsWith = (more: Record<string, string> = {}) => bucketSettings({ ...server.properties('one'), ...more })

test.each([
  ['sha256', OBJECT_BYTES_MAX],
  ['md5', 300_000],
  ['none', 300_000],
])('an upload with the checksum %s and %i bytes is stored', async (checksum, size) => {
  const store = openObjectStore(settingsWith({ 'kavka.bucket.upload.checksum': checksum }), onLoopback)
  const content = Buffer.alloc(size, randomBytes(1021))
  expect(await store.put('large', [content.subarray(0, 5), content.subarray(5)])).toMatchObject({ ok: true })
  const read = await store.get('large')
  expect(read.ok && read.value.equals(content)).toBe(true)
  expect(await store.delete(['large', ...Array.from({ length: 1000 }, (_, i) => `absent/${i}`)])).toMatchObject({
    ok: true,
  })
  store.close()
})

test('calls survive latency, fail during an outage, and succeed after it', async () => {
  const store = openObjectStore(settingsWith(), onLoopback, { backoffMs: 1 })
  const impatient = openObjectStore(settingsWith(), onLoopback, { backoffMs: 1, stallMs: 100 })
  server.proxy.latencyMs = 100
  const startMs = performance.now()
  expect(await store.put('a', [Buffer.alloc(1_000_000)])).toMatchObject({ ok: true })
  expect(performance.now() - startMs).toBeGreaterThanOrEqual(100)
  server.proxy.latencyMs = 0
  for (const outage of ['reset', 'silent'] as const) {
    server.proxy.setOutage(outage)
    expect(await impatient.get('a')).toMatchObject({ error: { kind: 'unavailable' } })
    server.proxy.setOutage(null)
    expect(await store.get('a')).toMatchObject({ ok: true })
  }
  store.close()
  impatient.close()
})

describe('the probe', () => {
  const problem = (pattern: RegExp) => [{ kind: 'problem', text: expect.stringMatching(pattern) }]

  test.each<[string, (port: string) => Record<string, string>, RegExp]>([
    ['key ID', () => ({ 'kavka.bucket.access.key.id': 'unknown' }), /does not know the access key ID/],
    ['secret', () => ({ 'kavka.bucket.secret.access.key': 'wrong' }), /Check the secret access key/],
    ['region', () => ({ 'kavka.bucket.region': 'us-east-1' }), /Set kavka.bucket.region=eu-test-1/],
    ['bucket', () => ({ 'kavka.bucket.url': 's3://absent/one' }), /has no bucket absent/],
    ['scheme', (port) => ({ 'kavka.bucket.endpoint': `https://127.0.0.1:${port}` }), /does not use TLS/],
    [
      'path style',
      (port) => ({ 'kavka.bucket.endpoint': `http://minio.test:${port}`, 'kavka.bucket.path.style': 'false' }),
      /Set kavka.bucket.path.style=true/,
    ],
  ])('names a wrong %s', async (_, more, pattern) => {
    expect(await probeBucket(settingsWith(more(String(server.proxy.port))), onLoopback)).toEqual(problem(pattern))
  })

  test('names a wrong clock', async () => {
    const probeAhead = (minutes: number) => {
      const scheduler = Object.assign(Object.create(onLoopback.scheduler) as typeof onLoopback.scheduler, {
        wallMs: () => Date.now() + minutes * 60_000,
      })
      return probeBucket(settingsWith(), { ...onLoopback, scheduler })
    }
    expect(await probeAhead(60)).toEqual(problem(/clock of this host is 60 min ahead/))
    expect(await probeAhead(-10)).toContainEqual({ kind: 'remark', text: expect.stringContaining('10 min behind') })
  })
})

describe('kavka doctor --bucket', () => {
  const OBJECT_ACTIONS = ['s3:PutObject', 's3:GetObject', 's3:DeleteObject']

  /** The minimal policy of the manual, without one action. */
  function credentialsWithout(action = ''): Promise<SessionCredentials> {
    const statements = [
      { Action: OBJECT_ACTIONS, Resource: `arn:aws:s3:::${TEST_BUCKET}/one/*` },
      { Action: ['s3:ListBucket'], Resource: `arn:aws:s3:::${TEST_BUCKET}` },
    ]
    const Statement = statements
      .map((one) => ({ ...one, Effect: 'Allow', Action: one.Action.filter((name) => name !== action) }))
      .filter(({ Action }) => Action.length > 0)
    return sessionCredentials(server.endpoint, TEST_REGION, { Version: '2012-10-17', Statement })
  }

  /** The command inherits no variable and has an empty home directory, so it finds only the given credentials. */
  async function doctor(variables: Record<string, string>): Promise<string> {
    const file = join(directory, 'server.properties')
    const properties = Object.entries(server.properties('one')).filter(([key]) => !(key in TEST_KEYS))
    writeFileSync(file, properties.map((pair) => `${pair.join('=')}\n`).join(''))
    const [unused] = await freePorts(1)
    const args = [kavkaCommand, 'doctor', '--bucket', file, '--brokers', `127.0.0.1:${unused}`]
    const env = { HOME: directory, AWS_EC2_METADATA_DISABLED: 'true', ...variables }
    return new Promise((resolve) => {
      execFile(process.execPath, args, { env }, (error, stdout, stderr) =>
        resolve(`exit ${error?.code ?? 0}\n${stdout}${stderr}`),
      )
    })
  }

  const HEALTHY =
    /^exit 0\n(✓ s3:\/\/kavka\/one .*\n){4}· .*marker was not checked.*\n\nThe bucket is accessible, .*\n$/

  test('uses static keys from variables, and reports that there are no credentials', async () => {
    const [id, secret] = Object.values(TEST_KEYS) as [string, string]
    const keys = { KAFKA_KAVKA_BUCKET_ACCESS_KEY_ID: id, KAFKA_KAVKA_BUCKET_SECRET_ACCESS_KEY: secret }
    expect(await doctor(keys)).toMatch(HEALTHY)
    expect(await doctor({ ...keys, KAFKA_KAVKA_BUCKET_REGOIN: 'x' })).toMatch(/^exit 1\n✗ .*kavka\.bucket\.region/)
    expect(await doctor({})).toMatch(/^exit 1\n✗ .*credential chain returned no credentials/)
  })

  test.each([...OBJECT_ACTIONS, 's3:ListBucket'])('names the missing permission %s', async (action) => {
    const { AccessKeyId, SecretAccessKey, SessionToken } = await credentialsWithout(action)
    const output = await doctor({
      AWS_ACCESS_KEY_ID: AccessKeyId,
      AWS_SECRET_ACCESS_KEY: SecretAccessKey,
      AWS_SESSION_TOKEN: SessionToken,
    })
    expect(output.match(/Grant s3:\w+/g)).toEqual([`Grant ${action}`])
    for (const secret of [AccessKeyId, SecretAccessKey, SessionToken]) expect(output).not.toContain(secret)
  })

  test('exchanges a web identity token, and renews credentials that the store rejects', async () => {
    const valid = await credentialsWithout()
    const responses = [{ ...valid, AccessKeyId: 'REVOKEDREVOKED' }, valid]
    const sts = createServer((request, response) => {
      const fields = Object.entries({
        ...responses.shift(),
        Expiration: new Date(Date.now() + 3_600_000).toISOString(),
      })
      const credentials = fields.map(([name, text]) => `<${name}>${text}</${name}>`).join('')
      const action = 'AssumeRoleWithWebIdentity'
      request.resume()
      response.end(
        `<${action}Response><${action}Result><Credentials>${credentials}</Credentials></${action}Result></${action}Response>`,
      )
    })
    await new Promise<void>((resolve) => sts.listen(0, '127.0.0.1', resolve))
    writeFileSync(join(directory, 'token'), 'a-token')
    const output = await doctor({
      AWS_ENDPOINT_URL_STS: `http://127.0.0.1:${(sts.address() as AddressInfo).port}`,
      AWS_ROLE_ARN: 'arn:aws:iam::123456789012:role/kavka',
      AWS_WEB_IDENTITY_TOKEN_FILE: join(directory, 'token'),
    })
    sts.close()
    expect(output).toMatch(HEALTHY)
    expect(responses).toEqual([])
  })
})
