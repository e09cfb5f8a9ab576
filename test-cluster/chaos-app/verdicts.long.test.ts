/**
 * A quick subset of `npm run chaos:workers`. The tests run one at a time, because a kill can catch a worker in the
 * middle of a record only if the cluster responds faster than the worker writes.
 */
import { failuresOf, judgeWorker, KNOWN_WORKERS } from './known-workers.ts'

const named = (name: string) => KNOWN_WORKERS.find((worker) => worker.name === name)!

test('the example order service survives every experiment', async () => {
  const { exitCode, experiments } = await judgeWorker(named('example/correct'))
  expect(experiments.filter(({ outcome }) => outcome !== 'passed')).toEqual([])
  expect(experiments.filter(({ fault }) => fault !== null)).toHaveLength(11)
  const { findings } = experiments.find(({ name }) => name === 'kill-before-commit')!
  expect(findings).toMatchObject([{ kind: 'duplicated', cause: 'redelivery', fails: false }])
  expect(exitCode).toBe(0)
}, 120_000)

test.each(['kafkajs/file-commits-first', 'producer/acks-1'])(
  'finds the bug of %s',
  async (name) => {
    const result = await judgeWorker(named(name))
    expect(failuresOf(result)).toEqual([named(name).bug])
    expect(result.exitCode).toBe(1)
  },
  120_000,
)

test('finds a background commit that precedes a database write', async () => {
  const { experiments } = await judgeWorker(named('kafkajs/file-auto-commit'))
  const { findings, timeline } = experiments[1]!
  expect(findings[0]).toMatchObject({ cause: 'early-commit', fix: expect.stringContaining('With kafkajs') })
  expect(timeline.map(({ text }) => text)).toContain('The commit covers a record that is not in the output.')
}, 120_000)

test('passes a worker that recognizes a repeated record by its offset', async () => {
  const { headline, experiments } = await judgeWorker(named('kafkajs/file-stores-offsets'), 'kill-before-commit')
  expect(experiments.filter(({ outcome }) => outcome !== 'passed')).toEqual([])
  expect(headline).toBe('PASSED: no record was lost or duplicated in 1 experiment.')
}, 120_000)

test('does not judge a program that fails without faults', async () => {
  const command = () => ['sh', '-c', 'echo no database >&2; exit 3']
  expect(await judgeWorker({ ...named('kafkajs/correct'), command })).toMatchObject({
    exitCode: 2,
    experiments: [
      { name: 'no-faults', reason: 'Without faults, the program exited with code 3.', lastLines: ['no database'] },
    ],
  })
}, 120_000)
