/** Decides which results may go into the README and docs/reference/performance.md. */
import type { MeasuredLine, PairedLine, ResultLine } from './results-file.ts'

export const PUBLISHED_ROUNDS_MIN = 5
/** Other processes may use this much of a core during a measurement. */
const OTHER_CORES_MAX = 0.2

type Round = MeasuredLine | PairedLine
type Subject = Pick<Round, 'side' | 'measurement'>

/** Returns why these results cannot be published, or null. */
export function publishingProblem(lines: readonly ResultLine[]): string | null {
  const measured = lines.filter((line) => line.kind === 'measured')
  const paired = lines.filter((line) => line.kind === 'paired')
  const pairs = lines.flatMap((line) => (line.kind === 'run' ? (line.pairs ?? []) : []))
  return (
    commitProblem(commitsOf(lines)) ??
    busyHostProblem(measured) ??
    busyHostProblem(paired) ??
    roundsProblem(measured, measured, 'rounds') ??
    roundsProblem(pairs, paired, 'paired rounds')
  )
}

/** Returns why figures from these commits (`git describe --dirty`) cannot be published, or null. */
export function commitProblem(commits: readonly string[]): string | null {
  const distinct = [...new Set(commits)]
  if (distinct.length > 1) return `the results are from several commits (${distinct.join(', ')}). Measure again`
  const dirty = distinct.find((commit) => commit.endsWith('-dirty'))
  return dirty === undefined ? null : `the checkout has uncommitted changes (${dirty}). Commit them and measure again`
}

export function commitsOf(lines: readonly ResultLine[]): string[] {
  return lines.flatMap((line) => (line.kind === 'run' ? [line.commit] : []))
}

/** A resumed run repeats such a measurement. */
export function wasHostBusy({ otherCores }: Round): boolean {
  return otherCores > OTHER_CORES_MAX
}

function busyHostProblem(measured: readonly Round[]): string | null {
  const latest = new Map(measured.map((line) => [`${line.round} ${line.side} ${line.measurement}`, line]))
  const busy = [...latest.values()].find(wasHostBusy)
  if (busy === undefined) return null
  return `the host was busy: other work used ${busy.otherCores.toFixed(2)} cores during round ${busy.round} of ${busy.measurement}. Stop that work, and repeat the measurement with --resume`
}

function roundsProblem(wanted: readonly Subject[], measured: readonly Round[], unit: string): string | null {
  const roundsOf = ({ side, measurement }: Subject): number =>
    new Set(measured.filter((one) => one.side === side && one.measurement === measurement).map(({ round }) => round))
      .size
  const short = wanted.find((line) => roundsOf(line) < PUBLISHED_ROUNDS_MIN)
  if (short === undefined) return null
  return `${short.measurement} has ${roundsOf(short)} of at least ${PUBLISHED_ROUNDS_MIN} ${unit} on ${short.side}. Measure the others with --resume`
}
