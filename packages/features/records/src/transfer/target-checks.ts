/** Finds the reasons why a topic would reject, change or delete the surveyed records. */
import type { ErrorName } from '@kavka/protocol'
import type { Survey } from './survey.ts'

export interface TargetTopic {
  readonly name: string
  readonly partitions: number
  readonly configs: ReadonlyMap<string, string | null>
}

export interface TransferChoices {
  /** Chooses partitions by key. */
  readonly repartition?: boolean
  /** Keeps the partition numbers although the target has another partition count. */
  readonly keepPartitions?: boolean
  readonly newTimestamps?: boolean
  readonly allowExpired?: boolean
}

export interface TargetProblem {
  readonly code: ErrorName
  readonly text: string
  readonly allowedBy?: keyof TransferChoices
}

type Check = (target: TargetTopic, survey: Survey, choices: TransferChoices, nowMs: number) => Iterable<TargetProblem>

export function targetProblems(...facts: Parameters<Check>): TargetProblem[] {
  if (facts[1].records === 0) return []
  return [partitionProblems, recordProblems, timestampProblems, retentionProblems].flatMap((check) => [
    ...check(...facts),
  ])
}

function* partitionProblems(...[{ name, partitions }, survey, choices]: Parameters<Check>): Iterable<TargetProblem> {
  if (choices.repartition === true) return
  const highest = survey.bytes.keys().reduce((a, b) => Math.max(a, b), -1)
  const source = survey.sourcePartitions ?? partitions
  if (highest >= partitions)
    yield {
      code: 'INVALID_PARTITIONS',
      text: `Topic ${name} has no partition ${highest}. Add partitions, or choose them by key with --repartition.`,
    }
  else if (source !== partitions && survey.nullKeys < survey.records && choices.keepPartitions !== true)
    yield {
      code: 'INVALID_PARTITIONS',
      text: `Topic ${name} has ${partitions} partitions and the source has ${source}, so producers would write the same keys to other partitions. Add --repartition or --keep-partitions.`,
    }
}

function* recordProblems(...[target, { batchBytesMax, nullKeys }]: Parameters<Check>): Iterable<TargetProblem> {
  const limit = limitOf(target, 'max.message.bytes')
  if (batchBytesMax > limit)
    yield {
      code: 'MESSAGE_TOO_LARGE',
      text: `The largest record needs ${batchBytesMax} bytes, but topic ${target.name} has max.message.bytes=${limit}. Raise it, or add --compression.`,
    }
  if (nullKeys > 0 && hasPolicy(target, 'compact'))
    yield {
      code: 'INVALID_RECORD',
      text: `Topic ${target.name} is compacted, but ${nullKeys} of the records have no key. Export them with --filter 'key != null'.`,
    }
}

function* timestampProblems(...[target, survey, choices, nowMs]: Parameters<Check>): Iterable<TargetProblem> {
  if (choices.newTimestamps === true || survey.oldestMs === Infinity) return
  const problem = (text: string): TargetProblem => ({
    code: 'INVALID_TIMESTAMP',
    text: `Topic ${target.name} ${text}. Change that setting, or use the current time with --new-timestamps.`,
  })
  if (isAppendTime(target)) return yield problem('replaces timestamps (message.timestamp.type=LogAppendTime)')
  for (const [key, timeMs, distanceMs] of [
    ['message.timestamp.before.max.ms', survey.oldestMs, nowMs - survey.oldestMs],
    ['message.timestamp.after.max.ms', survey.newestMs, survey.newestMs - nowMs],
  ] as const) {
    const limit = limitOf(target, key)
    if (distanceMs > limit) yield problem(`rejects the timestamp ${timeText(timeMs)} (${key}=${limit})`)
  }
}

function* retentionProblems(...[target, survey, choices, nowMs]: Parameters<Check>): Iterable<TargetProblem> {
  if (choices.allowExpired === true || !hasPolicy(target, 'delete')) return
  const [ms, bytes] = [limitOf(target, 'retention.ms'), limitOf(target, 'retention.bytes')]
  if (choices.newTimestamps !== true && !isAppendTime(target) && nowMs - survey.oldestMs > ms)
    yield {
      code: 'POLICY_VIOLATION',
      text: `Topic ${target.name} would delete records at once: the oldest is from ${timeText(survey.oldestMs)}, and retention.ms=${ms}. Raise the retention, or add --new-timestamps.`,
      allowedBy: 'allowExpired',
    }
  const sizes = [...survey.bytes.values()]
  const largest =
    choices.repartition === true || survey.bytes.has(-1)
      ? Math.ceil(sizes.reduce((a, b) => a + b) / target.partitions)
      : sizes.reduce((a, b) => Math.max(a, b))
  if (largest > bytes)
    yield {
      code: 'POLICY_VIOLATION',
      text: `Topic ${target.name} would delete records at once: a partition gets ${largest} bytes, and retention.bytes=${bytes}.`,
      allowedBy: 'allowExpired',
    }
}

/** Infinite if the setting is negative or unknown. */
export function limitOf({ configs }: TargetTopic, key: string): number {
  const value = Number(configs.get(key) ?? -1)
  return value < 0 ? Infinity : value
}

function hasPolicy({ configs }: TargetTopic, policy: string): boolean {
  return configs.get('cleanup.policy')?.includes(policy) === true
}

function isAppendTime({ configs }: TargetTopic): boolean {
  return configs.get('message.timestamp.type') === 'LogAppendTime'
}

function timeText(timeMs: number): string {
  return new Date(timeMs).toJSON() ?? String(timeMs)
}
