/** Measures the published ratios to the latest release. */
import { PAIR_WARM_UP_STEPS } from '../compare-options.ts'
import type { CompareOptions } from '../compare-options.ts'
import type { Measurement, Sizes } from '../measurement.ts'
import { wasHostBusy } from '../published.ts'
import type { PairedMeasurement, ResultsFile } from '../results-file.ts'
import { runPair } from './run-pair.ts'

/** The second attempt repeats the rounds that failed or ran on a busy host. */
const ATTEMPTS = 2

/** A measurement that runs last has a slow setup, so it is not repeated with equal builds. */
export function pairsOf(measurements: readonly Measurement[]): PairedMeasurement[] {
  return measurements.flatMap(({ name, runsLast }) =>
    (runsLast ? (['kavka'] as const) : (['kavka', 'kavka-released'] as const)).map((side) => ({
      measurement: name,
      side,
    })),
  )
}

/** Measures the rounds that `results` lacks. A failure is logged, and leaves its rounds to `--resume`. */
export async function measurePairs(options: CompareOptions, sizes: Sizes, results: ResultsFile): Promise<void> {
  const { paired, rounds, baseline, cpuProfiles } = options
  const warmUpStepsMax = Math.min(sizes.warmUpStepsMax, PAIR_WARM_UP_STEPS)
  // Only the memory of an idle cluster is published, and it needs no duration.
  const task = { rounds, baseline, cpuProfiles, sizes: { ...sizes, warmUpStepsMax, idleSeconds: 0.1 } }
  for (const side of ['kavka', 'kavka-released'] as const) {
    const names = pairsOf(paired).flatMap((pair) => (pair.side === side ? pair.measurement : []))
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const done = results
        .read()
        .flatMap((line) =>
          line.kind === 'paired' && line.side === side && !wasHostBusy(line)
            ? { round: line.round, measurement: line.measurement }
            : [],
        )
      if (names.every((name) => done.filter(({ measurement }) => measurement === name).length >= rounds)) break
      console.error(`Pairing ${side} with the baseline`)
      await runPair(side, { ...task, names, done }, (line) => results.append(line)).catch(console.error)
    }
  }
}
