/**
 * Unfixed bugs that the simulation has found. Runs label them as known but still exit with code 1. When you fix one,
 * remove its entry and keep its seeds as regression seeds.
 */
import type { Violation } from './world/world.ts'

export interface OpenFinding {
  readonly predicate: string
  readonly seeds: readonly number[]
  readonly what: string
}

const openFindings: readonly OpenFinding[] = [
  {
    predicate: 'T1 SequenceContinues',
    seeds: [5179],
    what: 'A producer snapshot holds only the latest batch. After a restart and local retention, the leader cannot find the earlier batches, and rejects their retries as out of order',
  },
  {
    predicate: 'T1 SequenceContinues',
    seeds: [8233, 8858],
    what: 'Not traced. The runs have 4 s of local retention, so the cause may be that of seed 5179',
  },
  {
    predicate: 'P10 TruncationSafety',
    seeds: [8101],
    what: 'A follower truncates a committed batch that is corrupt in its own log, because the epoch of that batch is missing from its history',
  },
]

export function isOpen(seed: number, { name }: Violation): boolean {
  return openFindings.some(({ predicate, seeds }) => predicate === name && seeds.includes(seed))
}
