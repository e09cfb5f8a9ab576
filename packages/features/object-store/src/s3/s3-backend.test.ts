import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ObjectStore, Result, StoreError } from '@kavka/kernel'
import { objectStoreConformance, testCaCertificate, testCertificates } from '@kavka/testkit'
import { openObjectStore, probeBucket } from '../index.ts'
import { bucketSettings, onLoopback, TEST_KEYS } from '../testing/index.ts'
import { MockS3, respondWith, s3Error } from '../testing/mock-s3.ts'
import type { Interceptor } from '../testing/mock-s3.ts'

const OPTIONS = { backoffMs: 1, pageSize: 3 }
const directory = mkdtempSync(join(tmpdir(), 'kavka-s3-'))
let mock: MockS3
const closers: { close(): void }[] = []

beforeEach(async () => void closers.push((mock = await new MockS3().listen())))
afterEach(() => closers.splice(0).forEach((one) => one.close()))
afterAll(() => rmSync(directory, { recursive: true }))

function settingsWith(more: Record<string, string> = {}) {
  const given = { url: 's3://logs/one', endpoint: `http://127.0.0.1:${mock.port}`, region: 'us-east-1', ...more }
  const properties = Object.entries(given).map(([key, value]) => [`kavka.bucket.${key}`, value])
  return bucketSettings({ ...TEST_KEYS, ...Object.fromEntries(properties) })
}

function open(more: Record<string, string> = {}, stallMs = 20_000): ObjectStore {
  const store = openObjectStore(settingsWith(more), onLoopback, { ...OPTIONS, stallMs })
  closers.push(store)
  return store
}

async function outcomeOf(call: Promise<Result<unknown, StoreError>>): Promise<string> {
  const result = await call
  return result.ok ? `ok ${result.value ?? ''}`.trim() : `${result.error.kind}: ${result.error.message}`
}

const DATA = [Buffer.from('0123456789')]

objectStoreConformance('S3 on a mock', async () => ({ store: open(), pageSize: 3 }))

describe('requests', () => {
  test('sign for the region and put the bucket in the path or the host name', async () => {
    await open({ region: 'eu-west-1' }).put('a', DATA)
    await open({ endpoint: `http://s3.test:${mock.port}`, 'path.style': 'false' }).put('b', DATA)
    expect(mock.requests.map(({ headers, url }) => `${headers.host}${url}`)).toEqual([
      `127.0.0.1:${mock.port}/logs/one/a`,
      `logs.s3.test:${mock.port}/one/b`,
    ])
    expect(mock.requests[0]!.headers.authorization).toMatch(/Credential=kavkatest-key-id\/\d{8}\/eu-west-1\/s3\//)
  })

  test.each([
    ['sha256', { 'x-amz-content-sha256': expect.stringMatching(/^[\da-f]{64}$/) }],
    ['md5', { 'content-md5': expect.any(String) }],
    ['none', { 'x-amz-content-sha256': 'UNSIGNED-PAYLOAD' }],
  ])('carry the checksum %s', async (checksum, headers) => {
    expect(await outcomeOf(open({ 'upload.checksum': checksum }).put('a', DATA))).toBe('ok')
    expect(mock.requests[0]!.headers).toMatchObject(headers)
  })

  test.each<[Record<string, string>, (string | undefined)[]]>([
    [{}, [undefined, undefined]],
    [{ sse: 'AES256' }, ['AES256', undefined]],
    [{ sse: 'aws:kms', 'sse.kms.key.id': 'alias/logs' }, ['aws:kms', 'alias/logs']],
  ])('with %j have encryption headers only on uploads', async (settings, expected) => {
    const store = open(settings)
    await store.put('a', DATA)
    await store.get('a')
    const name = 'x-amz-server-side-encryption'
    expect(mock.requests.map(({ headers }) => [headers[name], headers[`${name}-aws-kms-key-id`]])).toEqual([
      expected,
      [undefined, undefined],
    ])
  })

  test('a listing marks archived objects', async () => {
    const entry = (storageClass: string): string =>
      `<Contents><Key>one/a</Key><LastModified>2026-01-01</LastModified><Size>1</Size><StorageClass>${storageClass}</StorageClass></Contents>`
    mock.next.push(respondWith(200, `<ListBucketResult>${entry('GLACIER')}${entry('GLACIER_IR')}</ListBucketResult>`))
    const page = await open().list('')
    expect(page.ok && page.value.objects.map(({ isArchived }) => isArchived)).toEqual([true, undefined])
  })

  test('delete at most 1,000 keys each, or one each if the store has no batch delete', async () => {
    const store = open()
    expect(await outcomeOf(store.delete(Array.from({ length: 1002 }, (_, i) => `k${i}`)))).toBe('ok')
    mock.next.push(s3Error(501, 'NotImplemented'))
    expect(await outcomeOf(store.delete(['a', 'b']))).toBe('ok')
    expect(mock.requests.map(({ method }) => method)).toEqual(['POST', 'POST', 'POST', 'DELETE', 'DELETE'])
  })

  test('a range with status 200 counts only if its position is known', async () => {
    mock.next.push(respondWith(200, '234', { 'content-range': 'bytes 2-4/10' }), respondWith(200, '234', { etag: '1' }))
    expect(await outcomeOf(open().get('a', { position: 2, length: 3 }))).toBe('ok 234')
    expect(await outcomeOf(open().get('a', { position: 2, length: 3 }))).toMatch(/^misconfigured: .*no Content-Range/)
  })

  test('a listing skips foreign keys and continues after an empty page', async () => {
    for (const key of ['one/', 'one/a b', 'one/b/', 'one/c', 'one2/a']) mock.objects.set(key, Buffer.of())
    const first = await open().list('')
    expect(first).toEqual({ ok: true, value: { objects: [], next: expect.any(String) } })
    expect(await open().list('', first.ok ? first.value.next : '')).toMatchObject({
      value: { objects: [{ key: 'c' }] },
    })
  })
})

describe('retries', () => {
  const cutBody: Interceptor = (_, response) =>
    response.writeHead(206, { 'content-length': 3 }).write('2', () => response.destroy())

  test.each<[string, Interceptor]>([
    ['SlowDown', s3Error(503, 'SlowDown')],
    ['429', respondWith(429)],
    ['RequestTimeout', s3Error(400, 'RequestTimeout')],
    ['a reset', (request) => request.socket.destroy()],
    ['a truncated body', cutBody],
    ['another range', respondWith(206, '012', { 'content-range': 'bytes 0-2/10' })],
    ['a short range', respondWith(206, '23', { 'content-range': 'bytes 2-3/10' })],
  ])('recover from %s, and end after four attempts', async (_, fault) => {
    mock.objects.set('one/a', DATA[0]!)
    mock.next.push(fault)
    expect(await outcomeOf(open().get('a', { position: 2, length: 3 }))).toBe('ok 234')
    mock.always = fault
    expect(await outcomeOf(open().get('a', { position: 2, length: 3 }))).toMatch(/^unavailable: Failed to get a in s3:/)
    expect(mock.requests).toHaveLength(2 + 4)
  })

  test.each<[string, Interceptor]>([
    ['before the headers', () => {}],
    ['in the body', (_, response) => response.writeHead(200).write('0')],
  ])('a stall %s times out', async (_, fault) => {
    mock.always = fault
    expect(await outcomeOf(open({}, 20).get('a'))).toMatch(/^unavailable: .* did not respond for 20 ms/)
  })

  test('close ends a request in flight and its connection', async () => {
    const store = open()
    const hungUp = new Promise((resolve) => {
      mock.always = (request) => (request.socket.on('close', resolve), store.close())
    })
    expect(await outcomeOf(store.get('a'))).toContain('the store is closed')
    await hungUp
  })

  test('errors for single keys inside a 200 fail the delete', async () => {
    const failing = (code: string) =>
      respondWith(200, `<DeleteResult><Error><Key>one/b</Key><Code>${code}</Code></Error></DeleteResult>`)
    mock.next.push(failing('InternalError'), failing('AccessDenied'), failing('NoSuchKey'))
    expect(await outcomeOf(open().delete(['a', 'b']))).toMatch(/^denied: .*s3:DeleteObject/)
    expect(await outcomeOf(open().delete(['a', 'b']))).toBe('ok')
  })
})

describe('errors', () => {
  test.each<[RegExp, Interceptor]>([
    [/^denied: .*does not know the access key ID/, s3Error(403, 'InvalidAccessKeyId')],
    [/^denied: .*Check the secret access key/, s3Error(403, 'SignatureDoesNotMatch')],
    [/^denied: .*Grant s3:PutObject/, s3Error(403, 'AccessDenied')],
    [
      /^denied: .*key … or …\\u001b\./,
      s3Error(403, 'Odd', '<Message>key kavkatest-key-id or kavkatest-secret&#27;</Message>'),
    ],
    [
      /^misconfigured: .*region=eu-north-1/,
      s3Error(301, 'PermanentRedirect', '', { 'x-amz-bucket-region': 'eu-north-1' }),
    ],
    [/^misconfigured: .*region=eu-west-3/, s3Error(400, 'AuthorizationHeaderMalformed', '<Region>eu-west-3</Region>')],
    [
      /^misconfigured: .*clock .* days ahead of/,
      s3Error(403, 'RequestTimeTooSkewed', '', { date: new Date(0).toUTCString() }),
    ],
    [/^denied: .*set kavka.bucket.sse$/, s3Error(403, 'AccessDenied')],
    [/^denied: .*Grant kms:/, s3Error(403, 'AccessDenied', '<Message>not allowed: kms:GenerateDataKey</Message>')],
    [/^misconfigured: .*sse.kms.key.id/, s3Error(400, 'KMS.NotFoundException')],
    [/^misconfigured: .*the object is archived/, s3Error(403, 'InvalidObjectState')],
    [
      /^misconfigured: .*Object Lock.*checksum=md5/,
      s3Error(
        400,
        'InvalidRequest',
        '<Message>Content-MD5 HTTP header is required with Object Lock parameters</Message>',
      ),
    ],
    [
      /^denied: .*Object Lock protects/,
      s3Error(403, 'AccessDenied', '<Message>Access Denied because object protected by object lock.</Message>'),
    ],
    [/^denied: .*Object Lock protects/, s3Error(400, 'InvalidRequest', '<Message>Object is WORM protected</Message>')],
    [/^misconfigured: .*has no bucket logs/, s3Error(404, 'NoSuchBucket')],
    [/^misconfigured: .*EntityTooLarge/, s3Error(200, 'EntityTooLarge', '', { etag: '"1"' })],
  ])('%s is not retried', async (expected, fault) => {
    mock.always = fault
    expect(await outcomeOf(open().put('a', DATA))).toMatch(expected)
    expect(mock.requests).toHaveLength(1)
  })

  test.each([200, 404])('a web server that returns %i is neither a success nor a missing object', async (status) => {
    mock.always = respondWith(status, '<html>Welcome</html>')
    const store = open()
    for (const call of [
      store.put('a', DATA),
      store.get('a'),
      store.list(''),
      store.delete(['a']),
      store.delete(['a', 'b']),
    ])
      expect(await outcomeOf(call)).toMatch(/^misconfigured: .*not an S3 response/)
  })

  test('name DNS, a closed port and a port without TLS', async () => {
    const getFrom = (endpoint: string) => outcomeOf(open({ endpoint }).get('a'))
    const { port } = mock
    expect(await getFrom('http://s3.invalid')).toMatch(/^unavailable: .*DNS cannot resolve s3.invalid/)
    expect(await getFrom(`https://localhost:${port}`)).toMatch(/^misconfigured: .*does not use TLS/)
    const store = open()
    mock.close()
    expect(await outcomeOf(store.get('a'))).toMatch(/^unavailable: .*refused the connection/)
  })

  test('TLS needs a trusted certificate for the host name', async () => {
    closers.push((mock = await new MockS3(testCertificates.node1).listen()))
    const file = join(directory, 'ca.pem')
    const put = (host: string, ca: string) =>
      outcomeOf(open({ endpoint: `https://${host}:${mock.port}`, 'ca.file': ca }).put('a', DATA))
    expect(await put('localhost', file)).toMatch(/^misconfigured: .*cannot read kavka.bucket.ca.file/)
    writeFileSync(file, testCaCertificate)
    expect(await put('localhost', '')).toMatch(/^misconfigured: .*not trusted .* kavka.bucket.ca.file/)
    expect(await put('other.test', file)).toMatch(/^misconfigured: .*not valid for other.test/)
    expect(await put('localhost', file)).toBe('ok')
  })
})

describe('the probe', () => {
  const probe = async (more = {}) =>
    (await probeBucket(settingsWith(more), onLoopback, OPTIONS)).map(({ kind, text }) => `${kind} ${text}`)

  test('leaves nothing behind', async () => {
    expect(await probe()).toEqual(['put', 'ranged get', 'list', 'delete'].map((name) => `fine ${name} succeeded`))
    expect(mock.objects.size).toBe(0)
  })

  test('names each missing permission, but wrong credentials only once', async () => {
    mock.always = s3Error(403, 'AccessDenied')
    const permissions = (await probe()).map((line) => /^problem .*Grant s3:(\w+)/.exec(line)?.[1])
    expect(permissions).toEqual(['PutObject', 'GetObject', 'ListBucket', 'DeleteObject'])
    mock.always = s3Error(403, 'SignatureDoesNotMatch')
    expect(await probe()).toHaveLength(1)
  })

  test('finds the path style that works', async () => {
    mock.always = (request, response) =>
      request.headers.host!.startsWith('logs.') && s3Error(404, 'NoSuchBucket')(request, response)
    const findings = await probe({ endpoint: `http://s3.test:${mock.port}`, 'path.style': 'false' })
    expect(findings).toEqual([expect.stringMatching(/^problem .*kavka.bucket.path.style=true/)])
  })
})
