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
    predicate: 'X6 OffsetArrives',
    seeds: [10000018066],
    what: 'The copied start offset of a share group that has run here counts as a local one, so a pause hides later progress',
  },
]

export function isOpen(seed: number, { name }: Violation): boolean {
  return openFindings.some(({ predicate, seeds }) => predicate === name && seeds.includes(seed))
}
