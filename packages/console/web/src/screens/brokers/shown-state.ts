import type { Overview } from '../../api/contracts.ts'

/** Corrects the state of a node with the health verdicts: it may be degraded, or its registration may be stale. */
export function shownState({ id, state }: { id: number; state: string }, overview: Overview | undefined): string {
  const { problems = [], nodes = [] } = overview ?? {}
  if (problems.some(({ kind }) => kind === 'no-controller')) return nodes.find((node) => node.id === id)?.state ?? state
  const isDegraded = problems.some((problem) => problem.kind === 'brokers-degraded' && problem.nodes.includes(id))
  return isDegraded && (state === 'up' || state === 'unknown') ? 'degraded' : state
}
