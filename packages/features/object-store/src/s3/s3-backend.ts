import { createHash } from 'node:crypto'
import { inSlices, isObjectKey } from '@kavka/kernel'
import type { ObjectPage, ObjectRange, Scheduler, StoredObject } from '@kavka/kernel'
import { StoreFailure } from '../backend.ts'
import type { Backend } from '../backend.ts'
import { slicesOf } from './s3-connections.ts'
import type { HttpResponse, S3Dependencies } from './s3-connections.ts'
import { S3Requests } from './s3-requests.ts'
import type { S3Options } from './s3-requests.ts'
import { elementsOf, textOf } from './s3-xml.ts'

const KEYS_PER_DELETE = 1000
const SINGLE_DELETES_IN_FLIGHT = 16
const ARCHIVE_CLASSES = ['GLACIER', 'DEEP_ARCHIVE']

/**
 * The five S3 calls that Kavka needs. A response counts as a success only if it looks like S3's, because a web server
 * at a wrong endpoint can return 200 without storing anything.
 */
export class S3Backend implements Backend {
  readonly #options: S3Options
  readonly #prefix: string
  readonly #scheduler: Scheduler
  readonly #requests: S3Requests
  #hasBatchDelete = true

  constructor(options: S3Options, dependencies: S3Dependencies) {
    this.#options = options
    this.#prefix = options.location.prefix
    this.#scheduler = dependencies.scheduler
    this.#requests = new S3Requests(options, dependencies)
  }

  async put(key: string, parts: readonly Uint8Array[]): Promise<void> {
    const checksum = this.#options.uploadChecksum
    const digest = checksum === 'none' ? undefined : await inSlices(this.#scheduler, digestOf(checksum, parts))
    await this.#requests.send({
      method: 'PUT',
      target: this.#prefix + key,
      permission: 's3:PutObject',
      headers: {
        'content-length': String(parts.reduce((sum, part) => sum + part.length, 0)),
        'content-type': 'application/octet-stream',
        'x-amz-content-sha256': checksum === 'sha256' ? digest!.toString('hex') : 'UNSIGNED-PAYLOAD',
        ...(checksum === 'md5' ? { 'content-md5': digest!.toString('base64') } : {}),
        ...encryptionHeaders(this.#options),
      },
      body: parts,
      read: ({ status, headers, body }, reject) => {
        if (status !== 200 || headers.etag === undefined || /<(Error|html)\b/i.test(body.toString())) reject()
      },
    })
  }

  get(key: string, range: ObjectRange | undefined): Promise<Buffer> {
    // HTTP has no empty range, so that case requests one byte.
    const last = range === undefined ? 0 : range.position + Math.max(1, range.length) - 1
    return this.#requests.send({
      method: 'GET',
      target: this.#prefix + key,
      permission: 's3:GetObject',
      headers: range === undefined ? {} : { range: `bytes=${range.position}-${last}` },
      allocate: range?.allocate,
      read: (response, reject) => {
        const { status, headers, body } = response
        if (range !== undefined && status === 416) return Buffer.alloc(0)
        // rclone responds to a range with status 200, so the header decides.
        if (range !== undefined && (status === 206 || (status === 200 && headers['content-range'] !== undefined)))
          return checkedRange(response, range.position, last).subarray(0, range.length)
        if (status !== 200 || headers.etag === undefined) return reject()
        if (headers['content-length'] === undefined && headers['transfer-encoding'] === undefined)
          throw new StoreFailure('unavailable', 'the response has no length, so it may be truncated')
        // Without the header, the body could start at the requested position or at the start of the object.
        if (range !== undefined && range.position > 0)
          throw new StoreFailure('misconfigured', 'the response has no Content-Range. The store must support ranges')
        return body.subarray(0, range?.length)
      },
    })
  }

  async delete(keys: readonly string[]): Promise<void> {
    for (let start = 0; start < keys.length; start += KEYS_PER_DELETE) {
      const batch = keys.slice(start, start + KEYS_PER_DELETE)
      if (batch.length > 1 && this.#hasBatchDelete && (await this.#deleteBatch(batch))) continue
      while (batch.length > 0)
        await Promise.all(batch.splice(0, SINGLE_DELETES_IN_FLIGHT).map((key) => this.#deleteOne(key)))
    }
  }

  async list(prefix: string, token: string | undefined): Promise<ObjectPage> {
    const query = Object.entries({
      'list-type': '2',
      'max-keys': String(this.#options.pageSize),
      prefix: this.#prefix + prefix,
      ...(token === undefined ? {} : { 'continuation-token': token }),
    })
    return this.#requests.send({
      method: 'GET',
      target: `?${query.map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join('&')}`,
      permission: 's3:ListBucket',
      read: ({ status, body }, reject) => {
        const [xml] = elementsOf(body.toString(), 'ListBucketResult')
        if (status !== 200 || xml === undefined) return reject()
        const next = textOf(xml, 'IsTruncated') === 'true' ? (textOf(xml, 'NextContinuationToken') ?? '') : undefined
        if (next === '' || (next !== undefined && next === token))
          throw new StoreFailure(
            'misconfigured',
            'the store returned no new continuation token. It must support ListObjectsV2',
          )
        return { objects: elementsOf(xml, 'Contents').flatMap((entry) => this.#objectOf(entry)), next }
      },
    })
  }

  close(): void {
    this.#requests.close()
  }

  /** Skips objects that Kavka cannot have written, such as the folder markers of web consoles. */
  #objectOf(entry: string): StoredObject[] {
    const fullKey = textOf(entry, 'Key') ?? ''
    const key = fullKey.slice(this.#prefix.length)
    if (!fullKey.startsWith(this.#prefix) || !isObjectKey(key)) return []
    const [size, modifiedMs] = [Number(textOf(entry, 'Size')), Date.parse(textOf(entry, 'LastModified') ?? '')]
    if (Number.isNaN(size + modifiedMs))
      throw new StoreFailure('unavailable', `the listing has no size or time for ${key}`)
    const isArchived = ARCHIVE_CLASSES.includes(textOf(entry, 'StorageClass') ?? '')
    return [{ key, size, modifiedMs, ...(isArchived && { isArchived }) }]
  }

  #deleteOne(key: string): Promise<void> {
    return this.#requests.send({
      method: 'DELETE',
      target: this.#prefix + key,
      permission: 's3:DeleteObject',
      read: ({ status, body }, reject) => {
        const isDeleted = status === 204 || (status === 200 && body.length === 0)
        if (!isDeleted && textOf(body.toString(), 'Code') !== 'NoSuchKey') reject()
      },
    })
  }

  /** Resolves with false if the store does not implement DeleteObjects. Valid keys need no XML escaping. */
  async #deleteBatch(keys: readonly string[]): Promise<boolean> {
    const objects = keys.map((key) => `<Object><Key>${this.#prefix}${key}</Key></Object>`).join('')
    const content = Buffer.from(
      `<Delete xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><Quiet>true</Quiet>${objects}</Delete>`,
    )
    this.#hasBatchDelete = await this.#requests.send({
      method: 'POST',
      target: '?delete',
      permission: 's3:DeleteObject',
      headers: {
        'content-length': String(content.length),
        'content-type': 'application/xml',
        'content-md5': createHash('md5').update(content).digest('base64'),
        'x-amz-content-sha256': createHash('sha256').update(content).digest('hex'),
      },
      body: [content],
      read: ({ status, body }, reject) => {
        const text = body.toString()
        if (status === 501 || status === 405 || (status === 400 && textOf(text, 'Code') === 'NotImplemented'))
          return false
        const [xml] = elementsOf(text, 'DeleteResult')
        if (status !== 200 || xml === undefined) return reject()
        const failed = elementsOf(xml, 'Error').find((entry) => textOf(entry, 'Code') !== 'NoSuchKey')
        return failed === undefined || reject(failed)
      },
    })
    return this.#hasBatchDelete
  }
}

/** Only an upload may have these headers. S3 rejects a read that has them. */
function encryptionHeaders({ encryption }: S3Options): Record<string, string> {
  if (encryption === null) return {}
  const { algorithm, kmsKeyId } = encryption
  return {
    'x-amz-server-side-encryption': algorithm,
    ...(kmsKeyId !== null && { 'x-amz-server-side-encryption-aws-kms-key-id': kmsKeyId }),
  }
}

function* digestOf(algorithm: string, parts: readonly Uint8Array[]): Generator<void, Buffer> {
  const hash = createHash(algorithm)
  for (const slice of slicesOf(parts)) yield void hash.update(slice)
  return hash.digest()
}

/** The body must be exactly the requested bytes, cut only at the end of the object. */
function checkedRange({ headers, body }: HttpResponse, first: number, last: number): Buffer {
  const contentRange = headers['content-range'] ?? ''
  const [, start, total] = /^bytes (\d+)-\d+\/(\d+|\*)$/.exec(contentRange) ?? []
  const end = Math.min(last + 1, total === '*' ? Infinity : Number(total))
  if (Number(start) === first && body.length === end - first) return body
  const received = `${body.length} bytes with Content-Range '${contentRange.slice(0, 80)}'`
  throw new StoreFailure('unavailable', `the store returned ${received} for the range ${first}-${last}`)
}
