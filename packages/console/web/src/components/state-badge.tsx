import { Badge } from './badge.tsx'
import type { Tone } from './badge.tsx'

const TONES: Readonly<Record<string, Tone>> = {
  up: 'good',
  stable: 'good',
  completecommit: 'good',
  leader: 'info',
  ongoing: 'info',
  online: 'good',
  completed: 'good',
  degraded: 'warning',
  maintenance: 'warning',
  decommissioning: 'warning',
  cordoned: 'warning',
  offline: 'danger',
  paused: 'warning',
  preparingrebalance: 'warning',
  completingrebalance: 'warning',
  assigning: 'warning',
  reconciling: 'warning',
  notready: 'warning',
  down: 'danger',
  fenced: 'danger',
  stopped: 'danger',
  dead: 'danger',
}

/** The state of a node, a disk, a group, a transaction or an operation. */
export function StateBadge({ state }: { state: string }) {
  return <Badge tone={TONES[state.toLowerCase()] ?? 'neutral'}>{state.charAt(0).toUpperCase() + state.slice(1)}</Badge>
}
