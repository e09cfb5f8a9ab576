/** Loads two clusters at the same time, so that the host's varying speed affects both alike. */
import { fork } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import type { Side } from '../clusters/compared-cluster.ts'
import { baselineCommand } from '../clusters/kavka-side.ts'
import type { LaunchOptions } from '../clusters/pass-cluster.ts'
import type { Sizes } from '../measurement.ts'
import type { MeasuredLine, PairedLine, ResultLine } from '../results-file.ts'
import { StartLine } from './start-line.ts'

export interface SideTask extends LaunchOptions {
  readonly side: Side
  readonly names: readonly string[]
  readonly rounds: number
  /** The rounds to skip. */
  readonly done: readonly Pick<PairedLine, 'round' | 'measurement'>[]
  readonly sizes: Sizes
}

export type SideMessage =
  | { readonly kind: 'waiting'; readonly finishedCount: number }
  | { readonly kind: 'result'; readonly line: ResultLine }

const SIDE_MAIN = fileURLToPath(new URL('./side-main.ts', import.meta.url))

/**
 * Runs `side` beside the baseline, and records each round that both have finished. Rejects if a measurement fails,
 * because the other side would then have the host to itself.
 */
export async function runPair(
  side: PairedLine['side'],
  task: Omit<SideTask, 'side'>,
  record: (line: PairedLine) => void,
): Promise<void> {
  // Otherwise both sides would build the release at the same time.
  baselineCommand(task.baseline)
  const children = ['kavka-released', side].map((one) => fork(SIDE_MAIN, [JSON.stringify({ ...task, side: one })]))
  const startLine = new StartLine(children)
  const start = (released: readonly ChildProcess[]): void => {
    // A side that is exiting cannot receive the message, and reports its failure by its exit code.
    for (const child of released) child.send('start', () => {})
  }
  let hasFailed = false
  const fail = (): void => {
    hasFailed = true
    for (const child of children) child.kill()
  }
  // Both sides have the same schedule, so their results arrive in the same order.
  const unmatched: [MeasuredLine[], MeasuredLine[]] = [[], []]
  const match = (index: number, line: MeasuredLine): void => {
    unmatched[index]!.push(line)
    if (hasFailed || unmatched.some(({ length }) => length === 0)) return
    const [baseline, other] = [unmatched[0].shift()!, unmatched[1].shift()!]
    const otherCores = Math.max(baseline.otherCores, other.otherCores)
    record({ ...other, kind: 'paired', side, baselineFigures: baseline.figures, otherCores })
  }
  await Promise.all(
    children.map(async (child, index) => {
      child.on('message', (message: SideMessage) => {
        if (message.kind === 'waiting') start(startLine.arrive(child, message.finishedCount))
        else if (message.line.kind === 'measured') match(index, message.line)
        else fail()
      })
      await once(child, 'close')
      if (child.exitCode !== 0) fail()
      start(startLine.leave(child))
    }),
  )
  if (hasFailed) throw new Error('A side of the pair has failed')
}
