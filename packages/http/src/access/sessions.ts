/** Browser sessions. They are kept in this node's memory, so a restart ends them. */
import { hash, randomBytes } from 'node:crypto'
import type { Clock } from '@kavka/kernel'
import type { AuthenticatedUser } from '@kavka/network'

const SESSIONS_PER_USER_MAX = 100
const SESSIONS_MAX = 10_000
const SECRET_BYTES = 32

export interface Session extends AuthenticatedUser {
  readonly method: 'password' | 'token'
  readonly csrfToken: string
}

export class Sessions {
  readonly #timeoutMs: number
  readonly #clock: Clock
  /**
   * Keyed by the hash of the session ID, so that the duration of a lookup reveals nothing about the IDs. The oldest
   * session comes first.
   */
  readonly #sessions = new Map<string, Session>()

  constructor({ timeoutMs }: { readonly timeoutMs: number }, clock: Clock) {
    this.#timeoutMs = timeoutMs
    this.#clock = clock
  }

  open(user: AuthenticatedUser, method: Session['method']): { readonly id: string; readonly session: Session } {
    this.#makeRoom(user.principal.name)
    const id = newSecret()
    const key = keyOf(id)
    const expiresMs = this.#clock.monotonicMs() + this.#timeoutMs
    const isValid = (): boolean => {
      if (this.#clock.monotonicMs() >= expiresMs || !user.isValid()) this.#sessions.delete(key)
      return this.#sessions.has(key)
    }
    const session = { principal: user.principal, method, csrfToken: newSecret(), isValid }
    this.#sessions.set(key, session)
    return { id, session }
  }

  find(id: string): Session | null {
    const session = this.#sessions.get(keyOf(id))
    return session?.isValid() === true ? session : null
  }

  close(id: string): void {
    this.#sessions.delete(keyOf(id))
  }

  #makeRoom(user: string): void {
    const own = [...this.#sessions].filter(([, { principal }]) => principal.name === user)
    if (own.length >= SESSIONS_PER_USER_MAX) this.#sessions.delete(own[0]![0])
    else if (this.#sessions.size >= SESSIONS_MAX) this.#sessions.delete(this.#sessions.keys().next().value!)
  }
}

function newSecret(): string {
  return randomBytes(SECRET_BYTES).toString('base64url')
}

function keyOf(id: string): string {
  return hash('sha256', id)
}
