/** Addresses, signs and retries the requests to one bucket. */
import { exponentialBackoffMs } from '@kavka/kernel'
import type { BucketLocation, BucketSettings, TimerHandle } from '@kavka/kernel'
import { closedFailure, StoreFailure } from '../backend.ts'
import { S3Connections } from './s3-connections.ts'
import type { HttpRequest, HttpResponse, S3Dependencies } from './s3-connections.ts'
import { CredentialChain } from './s3-credentials.ts'
import type { Credentials } from './s3-credentials.ts'
import { failureOfResponse, failureOfSocket, rejectsCredentials } from './s3-failures.ts'

export interface S3Options extends BucketSettings {
  readonly location: Extract<BucketLocation, { kind: 's3' }>
  readonly stallMs: number
  readonly backoffMs: number
  readonly pageSize: number
}

export interface S3Request<T> extends Partial<Pick<HttpRequest, 'headers' | 'body' | 'allocate'>> {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE'
  /** The full key or a query, relative to the bucket. */
  readonly target: string
  /** The IAM permission, for error messages. */
  readonly permission: string
  /** Interprets the response. `reject` ends the attempt with the error in the body, or in the given part of it. */
  readonly read: (response: HttpResponse, reject: (xml?: string) => never) => T
}

const ATTEMPTS_MAX = 4

export class S3Requests {
  readonly #options: S3Options
  readonly #dependencies: S3Dependencies
  readonly #region: string
  readonly #origin: URL
  readonly #connections: S3Connections
  readonly #chain: CredentialChain
  readonly #backoffs = new Set<TimerHandle>()
  #isClosed = false

  constructor(options: S3Options, dependencies: S3Dependencies) {
    this.#options = options
    this.#dependencies = dependencies
    this.#region = regionOf(options)
    this.#origin = originOf(options)
    this.#connections = new S3Connections(this.#origin, options, dependencies)
    this.#chain = new CredentialChain(this.#region, options.stallMs, dependencies.scheduler)
  }

  /** All requests are idempotent. Retries are brief, because the caller has its own, longer backoff. */
  async send<T>(request: S3Request<T>): Promise<T> {
    const { scheduler, random } = this.#dependencies
    const { stallMs, backoffMs } = this.#options
    const lastStartMs = scheduler.monotonicMs() + 1.5 * stallMs
    for (let attempt = 0; ; attempt++) {
      try {
        return await this.#attempt(request)
      } catch (error) {
        const isTemporary = error instanceof StoreFailure && error.kind === 'unavailable'
        if (!isTemporary || attempt + 1 === ATTEMPTS_MAX || scheduler.monotonicMs() > lastStartMs) throw error
      }
      await this.#pause(exponentialBackoffMs(attempt, backoffMs, stallMs) * (0.25 + 0.75 * random.unit()))
    }
  }

  close(): void {
    this.#isClosed = true
    for (const timer of this.#backoffs) timer.cancel()
    this.#chain.close()
    this.#connections.close()
  }

  async #attempt<T>(request: S3Request<T>): Promise<T> {
    const fixed = this.#options.credentials
    let credentials = fixed ?? (await this.#chain.current())
    let response = await this.#exchange(request, credentials)
    if (fixed === null && rejectsCredentials(response)) {
      this.#chain.forget()
      credentials = await this.#chain.current()
      response = await this.#exchange(request, credentials)
    }
    return request.read(response, (xml = response.body.toString('utf8', 0, 65_536)) => {
      throw failureOfResponse(response, withoutSecrets(xml, credentials), {
        host: this.#origin.host,
        bucket: this.#options.location.bucket,
        region: this.#region,
        permission: request.permission,
        nowMs: this.#dependencies.scheduler.wallMs(),
      })
    })
  }

  async #exchange(request: S3Request<unknown>, credentials: Credentials): Promise<HttpResponse> {
    const { default: aws4 } = await import('aws4')
    const { method, target, body = [], allocate } = request
    const { isPathStyle, location } = this.#options
    const { host } = this.#origin
    const bucketPath = target.startsWith('?') ? `/${location.bucket}` : `/${location.bucket}/`
    const date = new Date(this.#dependencies.scheduler.wallMs()).toISOString().replaceAll(/[-:]|\.\d+/g, '')
    const signed = aws4.sign(
      {
        service: 's3',
        region: this.#region,
        host,
        method,
        path: (isPathStyle ? bucketPath : '/') + target,
        headers: { ...request.headers, 'x-amz-date': date },
      },
      credentials,
    )
    try {
      const headers = signed.headers as HttpRequest['headers']
      return await this.#connections.exchange({ method, path: signed.path!, headers, body, allocate })
    } catch (error) {
      throw failureOfSocket(error, host)
    }
  }

  #pause(delayMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#isClosed) return reject(closedFailure())
      const timer = this.#dependencies.scheduler.after(delayMs, () => {
        this.#backoffs.delete(timer)
        resolve()
      })
      this.#backoffs.add(timer)
    })
  }
}

function regionOf({ region }: S3Options): string {
  const candidates = [region, process.env['AWS_REGION'], process.env['AWS_DEFAULT_REGION']]
  return candidates.find((name) => /^[\w-]+$/.test(name ?? '')) ?? 'us-east-1'
}

function originOf(options: S3Options): URL {
  const region = regionOf(options)
  const origin = new URL(
    options.endpoint ?? `https://s3.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`,
  )
  if (!options.isPathStyle) origin.hostname = `${options.location.bucket}.${origin.hostname}`
  return origin
}

/** A store can quote the request in its error message. A shorter secret would also match parts of ordinary words. */
function withoutSecrets(text: string, { accessKeyId, secretAccessKey, sessionToken = '' }: Credentials): string {
  return [sessionToken, secretAccessKey, accessKeyId]
    .filter((secret) => secret.length >= 8)
    .reduce((rest, secret) => rest.replaceAll(secret, '…'), text)
}
