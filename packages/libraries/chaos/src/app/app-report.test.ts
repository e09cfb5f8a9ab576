import { appPage, appText } from './app-report.ts'
import type { AppResult, ExperimentResult } from './app-result.ts'
import { appVerdictOf } from './app-verdict.ts'

function resultOf(...changes: readonly Partial<ExperimentResult>[]): AppResult {
  const passed: ExperimentResult = {
    name: 'no-faults',
    outcome: 'passed',
    reason: null,
    fault: 'Killed.',
    records: 1,
    findings: [],
    untested: [],
    repeat: 'worker --password secret',
    durationMs: 0,
    timeline: [],
    logFile: null,
    lastLines: [],
  }
  const experiments = [passed, ...changes.map((change) => ({ ...passed, ...change }))]
  return { ...appVerdictOf(experiments, false), experiments }
}
const untested = [{ subject: 'auto-commit', reason: 'Too fast.', advice: 'Add a delay.' }]

test('a pass says what was not tested or skipped', () => {
  const result = resultOf({ name: 'kill', untested }, { name: 'drop', outcome: 'skipped', reason: 'No writes.' })
  expect(result.headline).toMatch(/^PASSED.* NOT TESTED: auto-commit\. Skipped: drop\.$/)
  expect(appText(result, (_, rows) => rows.join())).toMatch(/kill,partly tested[^]*Too fast[^]*Add a delay/)
})

test('the page starts with the failure and its fix, and omits the command line', () => {
  const loss = { kind: 'lost', cause: 'weak-acks', fails: true, summary: 'Lost.', ids: ['7'] } as const
  const findings = [{ ...loss, evidence: 'Missing.', fix: 'Set acks.' }]
  const page = appPage(resultOf({ untested }, { name: 'isolate', outcome: 'violated', findings }), 0)
  expect(page.split('<table>')[0]).toMatch(/isolate: Lost[^]*Set acks[^]*Missing[^]*Too fast/)
  expect(page).not.toContain('secret')
})
