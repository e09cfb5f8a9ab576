import type { AppResult, ExperimentResult } from './app-result.ts'

export function appVerdictOf(
  [baseline, ...results]: readonly ExperimentResult[],
  isInterrupted: boolean,
): Omit<AppResult, 'experiments'> {
  const named = (wanted: ExperimentResult['outcome']): string[] =>
    results.filter(({ outcome }) => outcome === wanted).map(({ name }) => name)
  const inconclusive = (why: string) => ({ outcome: 'inconclusive', headline: `COULD NOT JUDGE: ${why}.` }) as const
  if (named('violated').length > 0)
    return { outcome: 'violated', headline: `FAILED: the program did not survive ${named('violated').join(', ')}.` }
  if (isInterrupted) return inconclusive('the test was interrupted')
  if (baseline!.outcome !== 'passed') return inconclusive('the run without faults failed')
  if (named('inconclusive').length > 0) return inconclusive(`${named('inconclusive').join(', ')} did not complete`)
  const { length } = named('passed')
  if (length === 0) return inconclusive('no selected experiment applies to the program')
  const experiments = length === 1 ? '1 experiment' : `${length} experiments`
  const headline = results.some(({ findings }) => findings.length > 0)
    ? `PASSED: no record was lost in ${experiments}. Duplicates fail the run only with --exactly-once.`
    : `PASSED: no record was lost or duplicated in ${experiments}.`
  const subjects = new Set(results.flatMap(({ untested }) => untested.map(({ subject }) => subject)))
  const untested = subjects.size === 0 ? '' : ` NOT TESTED: ${[...subjects].join('; ')}.`
  const skipped = named('skipped').length === 0 ? '' : ` Skipped: ${named('skipped').join(', ')}.`
  return { outcome: 'passed', headline: headline + untested + skipped }
}
