/** Translates S3 error responses and socket errors into a cause and a remedy. */
import { clipped, formatDuration } from '@kavka/kernel'
import { codeOf, messageOf, StoreFailure } from '../backend.ts'
import type { HttpResponse } from './s3-connections.ts'
import { textOf } from './s3-xml.ts'

export interface RequestContext {
  readonly host: string
  readonly bucket: string
  readonly region: string
  /** The IAM permission that the request needs. */
  readonly permission: string
  readonly nowMs: number
}

/** Codes of temporary failures that do not always have a 5xx status. A checksum mismatch is corruption in transit. */
const TEMPORARY =
  /^(InternalError|KMS\.ThrottlingException|SlowDown\w*|ServiceUnavailable|RequestTimeout|OperationAborted|IncompleteBody|BadDigest|XAmzContentSHA256Mismatch)$/
const REJECTED_TOKEN = /^(ExpiredToken|InvalidToken\w*|TokenRefreshRequired)$/
const NEEDS_CHECKSUM = /^MissingContentMD5|Content-MD5.*(required|Object Lock)|required.*Content-MD5/i
const LOCKED = /object ?lock|WORM protected|legal hold|retention policy/i
/** What else causes AccessDenied, by the permission of the request. */
const OTHER_CAUSES: Readonly<Record<string, string>> = {
  's3:GetObject': '. Without s3:ListBucket, a missing object causes this error too',
  's3:PutObject': '. If the bucket policy requires server-side encryption, set kavka.bucket.sse',
}
const CLOCK_SKEW_MS_MAX = 15 * 60_000

/** Returns true if renewed credentials may succeed. */
export function rejectsCredentials({ status, body }: HttpResponse): boolean {
  const code = status >= 400 && status < 500 ? (textOf(body.toString(), 'Code') ?? '') : ''
  return REJECTED_TOKEN.test(code) || code === 'InvalidAccessKeyId'
}

/** `xml` is the error document, or the entry of one key in the response to DeleteObjects. */
export function failureOfResponse(response: HttpResponse, xml: string, context: RequestContext): StoreFailure {
  const { status } = response
  const code = textOf(xml, 'Code') ?? ''
  const detail = textOf(xml, 'Message')?.replace(/\.$/, '')
  const reported = clipped(`${code === '' ? `HTTP ${status}` : code}${detail === undefined ? '' : `: ${detail}`}`)
  if (code === 'NoSuchKey') return new StoreFailure('not-found', 'the object does not exist')
  if (TEMPORARY.test(code) || status === 408 || status === 429 || (status >= 500 && status !== 501))
    return new StoreFailure('unavailable', `${context.host} returned ${reported}`)
  return (
    wrongRegion(response, xml, code, context) ??
    wrongClock(response, code, context) ??
    archivedOrLocked(code, reported, context) ??
    wrongEncryption(code, reported) ??
    denial(status, code, reported, context) ??
    wrongAddress(status, code, reported, context)
  )
}

function wrongRegion({ headers }: HttpResponse, xml: string, code: string, { region }: RequestContext) {
  const expected =
    headers['x-amz-bucket-region'] ??
    /expecting '([\w-]+)'/.exec(textOf(xml, 'Message') ?? '')?.[1] ??
    (code === 'AuthorizationHeaderMalformed' ? textOf(xml, 'Region') : undefined)
  if (typeof expected === 'string' && /^[\w-]+$/.test(expected) && expected !== region)
    return new StoreFailure(
      'misconfigured',
      `the bucket is not in region ${region}. Set kavka.bucket.region=${expected}`,
    )
  if (!/^(PermanentRedirect|InvalidRegion|IllegalLocationConstraintException)$/.test(code)) return undefined
  return new StoreFailure('misconfigured', `the bucket is not in region ${region} (${code}). Check kavka.bucket.region`)
}

function wrongClock({ status, headers }: HttpResponse, code: string, { nowMs, host }: RequestContext) {
  const aheadMs = nowMs - Date.parse(headers.date ?? '')
  if (code !== 'RequestTimeTooSkewed' && !(status === 403 && Math.abs(aheadMs) > CLOCK_SKEW_MS_MAX)) return undefined
  const difference = Number.isNaN(aheadMs) ? 'differs too much from' : `is ${skewText(aheadMs)}`
  return new StoreFailure(
    'misconfigured',
    `the clock of this host ${difference} that of ${host}. Synchronize the clocks`,
  )
}

export function skewText(aheadMs: number): string {
  return `${formatDuration(Math.abs(aheadMs))} ${aheadMs > 0 ? 'ahead of' : 'behind'}`
}

/** These errors have the status, and often the code, of a missing permission. */
function archivedOrLocked(code: string, reported: string, { permission }: RequestContext) {
  if (code === 'InvalidObjectState')
    return new StoreFailure(
      'misconfigured',
      `the object is archived (${code}). Restore it from the archive storage class, and remove the lifecycle rule that archives objects under the prefix`,
    )
  if (permission === 's3:PutObject' && NEEDS_CHECKSUM.test(reported))
    return new StoreFailure(
      'misconfigured',
      `the bucket requires Content-MD5, as buckets with Object Lock do (${reported}). Set kavka.bucket.upload.checksum=md5`,
    )
  if (!LOCKED.test(reported)) return undefined
  return new StoreFailure(
    'denied',
    `Object Lock protects the object (${reported}). It cannot be changed or deleted until its retention period or legal hold ends`,
  )
}

function wrongEncryption(code: string, reported: string) {
  if (code === 'AccessDenied' && /\bkms:/.test(reported))
    return new StoreFailure('denied', `${reported}. Grant kms:GenerateDataKey and kms:Decrypt on the KMS key`)
  if (code === 'AccessDenied' || !/\bKMS|server.side.encryption/i.test(reported)) return undefined
  return new StoreFailure('misconfigured', `${reported}. Check kavka.bucket.sse and kavka.bucket.sse.kms.key.id`)
}

function denial(status: number, code: string, reported: string, { permission }: RequestContext) {
  const denied = (cause: string): StoreFailure => new StoreFailure('denied', cause)
  if (code === 'InvalidAccessKeyId')
    return denied(
      `the store does not know the access key ID (${code}). Check the credentials and kavka.bucket.endpoint`,
    )
  if (code === 'SignatureDoesNotMatch')
    return denied(
      `the signature is wrong (${code}). Check the secret access key, and that no proxy changes the request`,
    )
  if (REJECTED_TOKEN.test(code))
    return denied(`the session token is expired or invalid (${code}). Renew the credentials`)
  if (code === 'AccessDenied') {
    return new StoreFailure(
      'denied',
      `${reported}. Grant ${permission} on the bucket and prefix${OTHER_CAUSES[permission] ?? ''}`,
      'permission',
    )
  }
  return status === 401 || status === 403 ? denied(`${reported}. Check the credentials and the endpoint`) : undefined
}

function wrongAddress(status: number, code: string, reported: string, { host, bucket }: RequestContext): StoreFailure {
  const misconfigured = (cause: string): StoreFailure => new StoreFailure('misconfigured', cause, 'address')
  if (code === 'NoSuchBucket')
    return misconfigured(`${host} has no bucket ${bucket} (${code}). Create the bucket, or correct kavka.bucket.url`)
  if (code !== '') return misconfigured(`${host} returned ${reported}`)
  const remedy = status === 400 ? 'Check the port in kavka.bucket.endpoint, and whether it needs https' : undefined
  return misconfigured(
    `${host} returned ${reported}, which is not an S3 response. ${remedy ?? 'Check kavka.bucket.endpoint'}`,
  )
}

export function failureOfSocket(error: unknown, host: string): StoreFailure {
  if (error instanceof StoreFailure) return error
  const code = codeOf(error)
  const check = 'Check kavka.bucket.endpoint'
  // A DNS failure can be temporary, for example while a Kubernetes service has no ready pod.
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN')
    return new StoreFailure('unavailable', `DNS cannot resolve ${host} (${code}). ${check} and the region`, 'address')
  if (code === 'ECONNREFUSED')
    return new StoreFailure('unavailable', `${host} refused the connection. ${check} and that the store is running`)
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return new StoreFailure('misconfigured', `the TLS certificate is not valid for ${host}. ${check}`, 'address')
  if (code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID')
    return new StoreFailure(
      'misconfigured',
      `the TLS certificate of ${host} is not valid now (${code}). Renew it, or check the clock`,
    )
  if (/CERT|UNABLE_TO_VERIFY/.test(code) && !code.startsWith('ERR_SSL'))
    return new StoreFailure(
      'misconfigured',
      `the TLS certificate of ${host} is not trusted (${code}). Set kavka.bucket.ca.file to its CA`,
    )
  if (/wrong version number|packet length too long/.test(messageOf(error)))
    return new StoreFailure(
      'misconfigured',
      `${host} does not use TLS. Use http:// in kavka.bucket.endpoint, or the TLS port`,
    )
  if (code === 'HPE_INVALID_CONSTANT')
    return new StoreFailure('unavailable', `${host} did not respond with HTTP. ${check}`)
  if (code === 'ERR_INVALID_CHAR')
    return new StoreFailure('misconfigured', 'the credentials contain an invalid character')
  return new StoreFailure('unavailable', `the connection to ${host} failed (${code || messageOf(error)})`)
}
