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
    predicate: 'P13 OffsetDensity',
    seeds: [10000036211],
    what: "A misdirected write leaves another log's batch at the end of a corrupt segment, and the log opens with that batch's end offset",
  },
]

export function isOpen(seed: number, { name }: Violation): boolean {
  return openFindings.some(({ predicate, seeds }) => predicate === name && seeds.includes(seed))
}
