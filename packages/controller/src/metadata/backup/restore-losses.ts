/** The list of the objects that a restore has skipped. The brokers' logs have those that do not fit. */
import type { RestoreRecord } from '@kavka/protocol'

export type RestoreLoss = RestoreRecord['losses'][number]

export const RESTORE_LOSSES_MAX = 100

/** Leaders repeat their reports, and report an object block by block, so each object gets one entry. */
export function withLosses(known: readonly RestoreLoss[], added: readonly RestoreLoss[]): RestoreLoss[] {
  const byKey = new Map<string, RestoreLoss>()
  for (const loss of [...known, ...added]) {
    const earlier = byKey.get(loss.key) ?? loss
    const startOffset = Math.min(earlier.startOffset, loss.startOffset)
    byKey.set(loss.key, { ...loss, startOffset, endOffset: Math.max(earlier.endOffset, loss.endOffset) })
  }
  return [...byKey.values()].slice(0, RESTORE_LOSSES_MAX)
}
