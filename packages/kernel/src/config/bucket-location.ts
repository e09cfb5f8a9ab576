/** Parses `kavka.bucket.url` and `kavka.bucket.endpoint`. Errors never repeat the text, which may contain a secret. */
import { isObjectKey } from '../object-limits.ts'
import { failure, success } from '../result.ts'
import type { Result } from '../result.ts'
import { mistakeInPath } from './value-mistakes.ts'

export type BucketLocation =
  /** `prefix` is empty or ends with a slash. */
  | { readonly kind: 's3'; readonly url: string; readonly bucket: string; readonly prefix: string }
  | { readonly kind: 'directory'; readonly url: string; readonly path: string }

const NO_CREDENTIALS =
  'the URL must not contain credentials or a query; use kavka.bucket.access.key.id and kavka.bucket.secret.access.key'
/** Together with the longest key, the prefix stays within the 1,024 bytes that S3 allows. */
const PREFIX_LENGTH_MAX = 255

export function parseBucketUrl(url: string): Result<BucketLocation, string> {
  // A bare name is more likely a bucket without `s3://` than a directory, so a relative path must start with a dot.
  if (/^(\.{0,2}[/\\]|[A-Za-z]:[/\\])/.test(url)) return parsePath(url)
  if (/^file:\/\/\//i.test(url)) return parseFileUrl(url)
  if (/[@?]/.test(url)) return failure(NO_CREDENTIALS)
  if (/^https?:/i.test(url)) return failure('use s3://BUCKET/PREFIX here, and the address in kavka.bucket.endpoint')
  const [, bucket, path = ''] = /^s3:\/\/([^/]*)(?:\/(.*?)\/?)?$/i.exec(url) ?? []
  if (bucket === undefined)
    return failure('expected s3://BUCKET/PREFIX, file:///DIRECTORY, or a path that starts with / or ./')
  if (!/^[A-Za-z0-9][\w.-]{1,254}$/.test(bucket))
    return failure('the bucket name is invalid; a host and port belong in kavka.bucket.endpoint')
  if (path !== '' && (!isObjectKey(path) || path.length > PREFIX_LENGTH_MAX))
    return failure(
      `the prefix must be at most ${PREFIX_LENGTH_MAX} letters, digits and -_./, and no part may be empty or start with a dot`,
    )
  return success({ kind: 's3', url, bucket, prefix: path === '' ? '' : `${path}/` })
}

function parseFileUrl(url: string): Result<BucketLocation, string> {
  if (/[?#{]/.test(url)) return failure('a file: URL must not contain ?, # or a variable')
  try {
    const path = decodeURIComponent(url.slice('file://'.length)).replace(/^\/(?=[A-Za-z]:\/)/, '')
    return success({ kind: 'directory', url, path })
  } catch {
    return failure('the URL has an invalid percent-encoding; write % as %25, or use a plain path')
  }
}

function parsePath(path: string): Result<BucketLocation, string> {
  const mistake = mistakeInPath(path)
  return mistake === null ? success({ kind: 'directory', url: path, path }) : failure(mistake)
}

/** Returns the origin, such as `https://minio.example.com:9000`. */
export function parseBucketEndpoint(text: string): Result<string, string> {
  if (/[@?]/.test(text)) return failure(NO_CREDENTIALS)
  if (!/^https?:\/\//i.test(text) || !URL.canParse(text)) return failure('expected http(s)://HOST[:PORT]')
  const { origin, href } = new URL(text)
  return href === `${origin}/` ? success(origin) : failure('it must have no path; name the bucket in kavka.bucket.url')
}
