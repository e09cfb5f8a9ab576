import { failure, success } from '../result.ts'
import type { Result } from '../result.ts'
import { parseBucketEndpoint, parseBucketUrl } from './bucket-location.ts'
import type { BucketLocation } from './bucket-location.ts'
import type { ConfigError } from './config-error.ts'
import { key, oneOf, optionalString, password, string } from './config-key.ts'
import type { ConfigKey } from './config-key.ts'
import type { ConfigValues } from './config-table.ts'

/** The object store for tiered storage and the backup. */
export const bucketKeys = {
  kavkaBucketUrl: optional<BucketLocation>('kavka.bucket.url', parseBucketUrl, ({ url }) => url, {
    doc: 'The bucket of this cluster: s3://BUCKET/PREFIX, or a directory that all nodes share, as file:///DIRECTORY or a path that starts with / or ./. Use the same location on all nodes, and a separate prefix for each cluster. Default: no bucket; `kavka dev` and `kavka cluster` use a local directory.',
  }),
  kavkaBucketId: string('kavka.bucket.id', {
    default: '',
    scope: 'cluster-wide',
    doc: "The ID in the name of the bucket's marker. The brokers set it at the first use of the bucket, and `kavka bucket adopt` replaces it. Do not set it yourself.",
  }),
  kavkaBucketEndpoint: optional('kavka.bucket.endpoint', parseBucketEndpoint, String, {
    doc: 'The address of an S3-compatible store, such as https://minio.example.com:9000. Default: Amazon S3 in the configured region.',
  }),
  kavkaBucketRegion: optional('kavka.bucket.region', parseRegion, String, {
    doc: 'The region of the bucket. Default: the variable AWS_REGION or AWS_DEFAULT_REGION, or else us-east-1.',
  }),
  kavkaBucketPathStyle: oneOf('kavka.bucket.path.style', ['auto', 'true', 'false'], {
    default: 'auto',
    doc: 'true puts the bucket name in the path of a request, false in the host name. auto uses the path if kavka.bucket.endpoint is set or the bucket name is not a DNS label.',
  }),
  kavkaBucketAccessKeyId: password('kavka.bucket.access.key.id', {
    doc: 'The ID of a static access key. Default: the AWS credential chain (environment, profile files, web identity, container and instance roles).',
  }),
  kavkaBucketSecretAccessKey: password('kavka.bucket.secret.access.key', {
    doc: 'The secret of the static access key.',
  }),
  kavkaBucketCaFile: optionalString('kavka.bucket.ca.file', {
    default: null,
    holds: 'path',
    doc: 'A PEM file with the CA certificates to trust for the endpoint. Default: the public CAs that Node.js trusts.',
  }),
  kavkaBucketUploadChecksum: oneOf('kavka.bucket.upload.checksum', ['sha256', 'md5', 'none'], {
    default: 'sha256',
    doc: 'The checksum with which an S3 store verifies an upload. sha256 signs the payload. md5 sends Content-MD5, which buckets with Object Lock require. none saves CPU time and relies on TLS.',
  }),
  kavkaBucketSse: oneOf('kavka.bucket.sse', ['none', 'AES256', 'aws:kms'], {
    default: 'none',
    doc: "The server-side encryption that each upload requests (x-amz-server-side-encryption). AES256 is SSE-S3, and aws:kms is SSE-KMS. none sends no header, so the bucket's default encryption applies.",
  }),
  kavkaBucketSseKmsKeyId: optional('kavka.bucket.sse.kms.key.id', parseKmsKeyId, String, {
    doc: 'The ID, ARN or alias of the KMS key for kavka.bucket.sse=aws:kms. Default: the AWS managed key aws/s3.',
  }),
} as const

type BucketConfig = ConfigValues<typeof bucketKeys>

/** The settings that open an `ObjectStore`. All but `location` apply only to S3. */
export interface BucketSettings {
  readonly location: BucketLocation
  readonly endpoint: string | null
  readonly region: string | null
  readonly isPathStyle: boolean
  /** Null selects the AWS credential chain. */
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string } | null
  readonly caFile: string | null
  readonly uploadChecksum: BucketConfig['kavkaBucketUploadChecksum']
  /** Null leaves the encryption to the bucket's default. */
  readonly encryption: { readonly algorithm: 'AES256' | 'aws:kms'; readonly kmsKeyId: string | null } | null
}

/** Returns null if no bucket is configured. */
export function bucketSettingsOf(config: BucketConfig): BucketSettings | null {
  const { kavkaBucketUrl: location, kavkaBucketEndpoint: endpoint, kavkaBucketPathStyle: pathStyle } = config
  if (location === null) return null
  // A key that comes from a file or a Kubernetes Secret often ends with a newline.
  const accessKeyId = config.kavkaBucketAccessKeyId?.trim()
  const secretAccessKey = config.kavkaBucketSecretAccessKey?.trim()
  const algorithm = config.kavkaBucketSse
  const isDnsLabel = location.kind === 's3' && /^[a-z0-9-]{1,63}$/.test(location.bucket)
  return {
    location,
    endpoint,
    region: config.kavkaBucketRegion,
    isPathStyle: pathStyle === 'auto' ? endpoint !== null || !isDnsLabel : pathStyle === 'true',
    credentials: accessKeyId === undefined || secretAccessKey === undefined ? null : { accessKeyId, secretAccessKey },
    caFile: config.kavkaBucketCaFile,
    uploadChecksum: config.kavkaBucketUploadChecksum,
    encryption: algorithm === 'none' ? null : { algorithm, kmsKeyId: config.kavkaBucketSseKmsKeyId },
  }
}

export function contradictionsOfBucket(config: BucketConfig & { readonly kavkaBackupEnable: boolean }): ConfigError[] {
  const { kavkaBucketAccessKeyId: id, kavkaBucketSecretAccessKey: secret } = bucketKeys
  const errors: ConfigError[] = []
  if ((config.kavkaBucketAccessKeyId === null) !== (config.kavkaBucketSecretAccessKey === null)) {
    const [missing, given] = config.kavkaBucketAccessKeyId === null ? [id, secret] : [secret, id]
    errors.push({ key: missing.name, value: null, problem: `must be set, because ${given.name} is set` })
  }
  if (config.kavkaBackupEnable && config.kavkaBucketUrl === null) {
    const problem = 'must be set, because kavka.backup.enable is true'
    errors.push({ key: bucketKeys.kavkaBucketUrl.name, value: null, problem })
  }
  const isIpAddress = /\/\/(\[|[\d.]+(:|$))/.test(config.kavkaBucketEndpoint ?? '')
  if (isIpAddress && config.kavkaBucketPathStyle === 'false') {
    const problem = 'kavka.bucket.endpoint is an IP address, which cannot include the bucket name'
    errors.push({ key: bucketKeys.kavkaBucketPathStyle.name, value: 'false', problem })
  }
  const { kavkaBucketSse: sse, kavkaBucketSseKmsKeyId: kmsKeyId } = bucketKeys
  if (config.kavkaBucketSseKmsKeyId !== null && config.kavkaBucketSse !== 'aws:kms')
    errors.push({
      key: sse.name,
      value: config.kavkaBucketSse,
      problem: `must be aws:kms, because ${kmsKeyId.name} is set`,
    })
  if (config.kavkaBucketSse !== 'none' && config.kavkaBucketUrl?.kind === 'directory') {
    const problem = 'needs an s3:// bucket, but kavka.bucket.url is a directory, which Kavka does not encrypt'
    errors.push({ key: sse.name, value: config.kavkaBucketSse, problem })
  }
  return errors
}

/** Returns true for a rejected value that may be a URL with credentials, which errors must not show. */
export function mayHoldBucketCredentials(name: string, text: string): boolean {
  return name.startsWith('kavka.bucket.') && /[@?]/.test(text)
}

function parseRegion(text: string): Result<string, string> {
  return /^[\w-]+$/.test(text) ? success(text) : failure('expected a region name such as eu-west-1')
}

function parseKmsKeyId(text: string): Result<string, string> {
  return /^[\w:/.-]{1,2048}$/.test(text) ? success(text) : failure('expected the ID, ARN or alias of a KMS key')
}

function optional<T>(
  name: string,
  parse: (text: string) => Result<T, string>,
  format: (value: T) => string,
  { doc }: { readonly doc: string },
): ConfigKey<T | null> {
  return key<T | null>(
    name,
    'STRING',
    { default: null, doc },
    '',
    (value) => (value === null ? null : format(value)),
    (text) => (text.trim() === '' ? success(null) : parse(text.trim())),
  )
}
