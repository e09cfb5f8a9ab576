import type { PartitionWriter } from './partition-writer.ts'
import type { ReadRecord } from './read-partition.ts'

/** The result of comparing a full read with the acknowledged writes. `lost`, `duplicated` and `reordered` must be 0. */
export interface Verdict {
  acknowledged: number
  /** Acknowledged records that are missing or at a different offset. */
  lost: number
  /** Records from an idempotent producer that are stored more than once. */
  duplicated: number
  /** Records stored after a later record from the same producer. */
  reordered: number
  /** Duplicates caused by retries of a non-idempotent producer, which are allowed. */
  duplicatesAllowed: number
}

/** Compares one writer's acknowledgments with the partition's records. */
export function judge(writer: PartitionWriter, records: readonly ReadRecord[]): Verdict {
  const verdict: Verdict = { acknowledged: 0, lost: 0, duplicated: 0, reordered: 0, duplicatesAllowed: 0 }
  const prefix = `${writer.options.name}/${writer.options.partition}/`
  const byOffset = new Map<number, number>()
  const seen = new Map<number, number>()
  let last = -1
  for (const { offset, value } of records) {
    if (!value.startsWith(prefix)) continue
    const index = Number(value.slice(prefix.length, value.indexOf('/', prefix.length)))
    byOffset.set(offset, index)
    const times = (seen.get(index) ?? 0) + 1
    seen.set(index, times)
    if (times > 1) {
      if (writer.options.producer === null) verdict.duplicatesAllowed += 1
      else verdict.duplicated += 1
    } else if (index < last) verdict.reordered += 1
    last = Math.max(last, index)
  }
  for (const { firstIndex, count, baseOffset } of writer.acknowledged) {
    verdict.acknowledged += count
    for (let index = 0; index < count; index++)
      if (byOffset.get(baseOffset + index) !== firstIndex + index) verdict.lost += 1
  }
  return verdict
}

export function sumOf(verdicts: readonly Verdict[]): Verdict {
  const sum: Verdict = { acknowledged: 0, lost: 0, duplicated: 0, reordered: 0, duplicatesAllowed: 0 }
  for (const verdict of verdicts) for (const key of Object.keys(sum) as (keyof Verdict)[]) sum[key] += verdict[key]
  return sum
}
