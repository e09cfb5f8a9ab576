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
    predicate: 'D1 LastCopySurvives',
    seeds: [123240],
    what: 'Older metadata erases a restored tier if the cluster stopped before a leader recorded the restore in the bucket',
  },
  {
    predicate: 'D3 IntactRecordIsServed',
    seeds: [65016],
    what: 'A committed transactional record is not served after a restore with --allow-data-loss',
  },
  {
    predicate: 'B15 RestoreEqualsPoint',
    seeds: [118584],
    what: 'A restored cluster serves an extra record, in a run with quorum recover and older metadata',
  },
]

export function isOpen(seed: number, { name }: Violation): boolean {
  return openFindings.some(({ predicate, seeds }) => predicate === name && seeds.includes(seed))
}
