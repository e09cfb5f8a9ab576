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
]

export function isOpen(seed: number, { name }: Violation): boolean {
  return openFindings.some(({ predicate, seeds }) => predicate === name && seeds.includes(seed))
}
