/**
 * Detects two running processes with one node ID. The controller rejects the second process, which keeps retrying. A
 * restarted broker is rejected too, but only until the session of its predecessor expires.
 */
import type { NodeId } from '@kavka/protocol'

/** A rejected process retries many times within this time. */
const RETRY_GAP_MS_MAX = 3_000

export class DuplicateBrokers {
  /** The current series of rejected registrations of each registered broker. */
  readonly #rejections = new Map<NodeId, { readonly firstMs: number; readonly lastMs: number }>()
  readonly #sessionTimeoutMs: number

  constructor(sessionTimeoutMs: number) {
    this.#sessionTimeoutMs = sessionTimeoutMs
  }

  rejected(brokerId: NodeId, nowMs: number): void {
    this.#expire(nowMs)
    this.#rejections.set(brokerId, { firstMs: this.#rejections.get(brokerId)?.firstMs ?? nowMs, lastMs: nowMs })
  }

  ids(nowMs: number): NodeId[] {
    this.#expire(nowMs)
    return [...this.#rejections].flatMap(([id, { firstMs, lastMs }]) =>
      lastMs - firstMs > this.#sessionTimeoutMs ? id : [],
    )
  }

  #expire(nowMs: number): void {
    for (const [id, { lastMs }] of this.#rejections) if (nowMs - lastMs > RETRY_GAP_MS_MAX) this.#rejections.delete(id)
  }
}
