/** The record keys of `kafka-producer-perf-test`. */
import type { Random } from '@kavka/kernel'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'

/** Returns the key of the record with this index. */
export type RecordKeys = (index: number) => Buffer | null

export function recordKeysOf(command: ParsedCommand, random: Random): RecordKeys {
  const range = command.number('record_key_range')
  if (range === undefined) return () => null
  const isRandom = command.text('key_distribution') === 'random'
  return (index) => Buffer.from(String(isRandom ? random.below(range) : index % range))
}
