/** The steps of a sequence. Each is valid in any state, so a failing sequence can be shortened. */
import { seededRandom } from '@kavka/kernel'
import { pickFrom } from '../../operator/operator-load.ts'

/** Each kind has a weight. */
const WEIGHTS = {
  write: 5,
  compact: 4,
  transaction: 3,
  wait: 3,
  policy: 2,
  'expire-tombstones': 1,
  trim: 1,
  tier: 2,
  read: 4,
  'stop-follower': 4,
  'start-follower': 3,
  'replace-follower': 3,
  elect: 4,
  restart: 1,
  throttle: 3,
  pause: 1,
  disconnect: 2,
  resolve: 3,
  link: 3,
  promote: 1,
  failover: 3,
  compare: 2,
} as const
const ALWAYS: readonly Kind[] = ['write', 'wait', 'link', 'elect', 'read', 'compare']
const STEP_COUNT = 45

export type Kind = keyof typeof WEIGHTS

export interface Step {
  readonly kind: Kind
  /** The step takes all its choices from this number. If it needs a cluster, an odd number means the standby. */
  readonly choice: number
}

/** A seed omits half of the kinds, and stays in one cluster for several steps, so that related steps meet. */
export function stepsOf(seed: number): Step[] {
  const random = seededRandom(seed)
  const kinds = (Object.keys(WEIGHTS) as Kind[])
    .filter((kind) => ALWAYS.includes(kind) || random.below(2) > 0)
    .flatMap((kind) => Array.from({ length: WEIGHTS[kind] }, () => kind))
  const steps: Step[] = [{ kind: 'write', choice: random.below(60) }]
  for (let side = 0; steps.length < STEP_COUNT; side ^= Number(random.below(4) === 0))
    steps.push({ kind: pickFrom(random, kinds), choice: 2 * random.below(30) + side })
  return steps
}

export function formatSteps(steps: readonly Step[]): string {
  return steps.map(({ kind, choice }) => `${kind}:${choice}`).join(' ')
}

export function parseSteps(text: string): Step[] {
  return text.split(' ').map((word) => {
    const [kind = '', choice = '0'] = word.split(':')
    if (!(kind in WEIGHTS)) throw new Error(`Unknown step ${word}. The steps are ${Object.keys(WEIGHTS).join(', ')}`)
    return { kind: kind as Kind, choice: Number(choice) }
  })
}
