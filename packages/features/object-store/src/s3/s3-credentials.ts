import type { Scheduler, TimerHandle } from '@kavka/kernel'
import { closedFailure, messageOf, StoreFailure } from '../backend.ts'

export interface Credentials {
  readonly accessKeyId: string
  readonly secretAccessKey: string
  readonly sessionToken?: string
}

type Provider = () => Promise<Credentials>

/** AWS's credential chain. The library caches credentials and renews them before they expire. */
export class CredentialChain {
  readonly #region: string
  readonly #timeoutMs: number
  readonly #scheduler: Scheduler
  readonly #timers = new Set<TimerHandle>()
  #provider: Promise<Provider> | undefined
  #isClosed = false

  constructor(region: string, timeoutMs: number, scheduler: Scheduler) {
    this.#region = region
    this.#timeoutMs = timeoutMs
    this.#scheduler = scheduler
  }

  async current(): Promise<Credentials> {
    const provider = await (this.#provider ??= this.#load())
    if (this.#isClosed) throw closedFailure()
    return new Promise((resolve, reject) => {
      const timer = this.#scheduler.after(this.#timeoutMs, () => {
        this.#timers.delete(timer)
        // The library would make every later call wait for the stalled one.
        this.forget()
        reject(new StoreFailure('unavailable', `the AWS credential chain did not respond for ${this.#timeoutMs} ms`))
      })
      this.#timers.add(timer)
      void provider()
        .then(resolve, (error: unknown) => reject(failureOfChain(error)))
        .finally(() => {
          timer.cancel()
          this.#timers.delete(timer)
        })
    })
  }

  /** Drops the cached credentials, because the store has rejected them. */
  forget(): void {
    this.#provider = undefined
  }

  close(): void {
    this.#isClosed = true
    for (const timer of this.#timers) timer.cancel()
  }

  async #load(): Promise<Provider> {
    const { defaultProvider } = await import('./aws-credential-chain.ts').catch((error: unknown) => {
      this.forget()
      throw error
    })
    // The library would otherwise write warnings to the console, between the node's JSON log lines.
    const logger = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} }
    return defaultProvider({ logger, ignoreCache: true, parentClientConfig: { region: this.#region } })
  }
}

function failureOfChain(error: unknown): StoreFailure {
  const { name, $metadata } = error as { name?: string; $metadata?: { httpStatusCode?: number } }
  const status = $metadata?.httpStatusCode ?? 0
  const isRejected = name === 'CredentialsProviderError' || (status >= 400 && status < 500 && status !== 429)
  // The command line and the output of a credential process can contain secrets.
  const message = messageOf(error)
    .replace(/^Command failed.*/s, 'credential_process failed')
    .split('\n', 1)[0]
  return new StoreFailure(
    isRejected ? 'denied' : 'unavailable',
    `the AWS credential chain returned no credentials (${message}). Set kavka.bucket.access.key.id and kavka.bucket.secret.access.key, or give the node an IAM role`,
  )
}
