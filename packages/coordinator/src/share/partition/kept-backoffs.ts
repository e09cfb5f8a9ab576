/**
 * The backoffs of unloaded share partitions. A record that crashes the only member empties its group, and would
 * otherwise be redelivered at once after each restart.
 */
import type { Backoff } from './core/share-partition-core.ts'
import type { SharePartitionKey } from '../state/share-state-store.ts'

export class KeptBackoffs {
  readonly #kept = new Map<string, { readonly backoffs: readonly Backoff[]; readonly endMs: number }>()

  keep(key: SharePartitionKey, backoffs: readonly Backoff[], nowMs: number): void {
    if (backoffs.length === 0) return
    for (const [name, { endMs }] of this.#kept) if (endMs <= nowMs) this.#kept.delete(name)
    this.#kept.set(nameOf(key), { backoffs, endMs: backoffs.reduce((max, { dueMs }) => Math.max(max, dueMs), 0) })
  }

  take(key: SharePartitionKey, nowMs: number): readonly Backoff[] {
    const backoffs = this.#kept.get(nameOf(key))?.backoffs ?? []
    this.#kept.delete(nameOf(key))
    return backoffs.filter(({ dueMs }) => dueMs > nowMs)
  }
}

function nameOf({ groupId, topicId, partition }: SharePartitionKey): string {
  return `${topicId} ${partition} ${groupId}`
}
