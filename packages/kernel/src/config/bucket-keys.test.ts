import { bucketSettingsOf } from './bucket-keys.ts'
import { describeConfigError } from './config-error.ts'
import { loadBrokerConfig } from './load-broker-config.ts'

function load(settings: Record<string, string>) {
  const loaded = loadBrokerConfig(new Map(Object.entries(settings).map(([key, text]) => [`kavka.bucket.${key}`, text])))
  return loaded.ok ? bucketSettingsOf(loaded.value.config) : loaded.error.map(describeConfigError).join('\n')
}

test.each([
  [{ url: 's3://logs' }, { location: { bucket: 'logs', prefix: '' }, isPathStyle: false, credentials: null }],
  [{ url: 's3://my.logs/a/b/' }, { location: { bucket: 'my.logs', prefix: 'a/b/' }, isPathStyle: true }],
  [
    { url: 's3://logs/a', endpoint: 'http://minio:9000/' },
    { endpoint: 'http://minio:9000', isPathStyle: true },
  ],
  [{ url: 's3://logs', endpoint: 'https://oss.example.com', 'path.style': 'false' }, { isPathStyle: false }],
  [{ url: 'file:///mnt/a%20b' }, { location: { kind: 'directory', path: '/mnt/a b' } }],
  [{ url: 'file:///D:/bucket' }, { location: { path: 'D:/bucket' } }],
  [{ url: './data/a@b' }, { location: { path: './data/a@b' } }],
  [
    { url: 's3://logs', 'access.key.id': 'id\n', 'secret.access.key': 'secret\n' },
    { credentials: { accessKeyId: 'id', secretAccessKey: 'secret' } },
  ],
])('accepts %j', (settings, expected) => {
  expect(load(settings)).toMatchObject(expected)
})

test('an empty or absent URL means no bucket', () => {
  expect([load({}), load({ url: '' })]).toEqual([null, null])
})

test.each([
  [{ url: 's3://id:hunter2/x@logs/a' }, 'must not contain credentials'],
  [{ url: 's3://logs/a?secret=hunter2' }, 'must not contain credentials'],
  [{ url: 'file://id:hunter2@host/a' }, 'must not contain credentials'],
  [{ endpoint: 'https://id:hunter2@minio' }, 'must not contain credentials'],
  [{ url: 'logs' }, 'expected s3://BUCKET/PREFIX'],
  [{ url: 'https://minio/logs' }, 'the address in kavka.bucket.endpoint'],
  [{ url: 's3://minio:9000/logs' }, 'a host and port belong in kavka.bucket.endpoint'],
  [{ url: 's3://logs/a b' }, 'the prefix must be'],
  [{ url: 's3://logs/a/../b' }, 'the prefix must be'],
  [{ url: 'file:///a%' }, 'invalid percent-encoding'],
  [{ endpoint: 'minio:9000' }, 'expected http(s)://HOST[:PORT]'],
  [{ endpoint: 'http://minio/logs' }, 'no path'],
  [{ sse: 'kms' }, 'aws:kms'],
  [{ sse: 'AES256', 'sse.kms.key.id': 'alias/logs' }, 'must be aws:kms'],
  [{ sse: 'aws:kms', 'sse.kms.key.id': 'my key' }, 'expected the ID, ARN or alias'],
  [{ url: '/mnt/logs', sse: 'AES256' }, 'needs an s3:// bucket'],
  [{ region: 'eu west' }, 'expected a region name'],
  [{ endpoint: 'http://127.0.0.1:9000', 'path.style': 'false' }, 'is an IP address'],
  [{ 'secret.access.key': 'hunter2' }, 'kavka.bucket.access.key.id must be set'],
])('rejects %j without showing a secret', (settings, problem) => {
  expect(load(settings)).toContain(problem)
  expect(load(settings)).not.toContain('hunter2')
})
