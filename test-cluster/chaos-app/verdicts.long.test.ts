/** A quick subset of `npm run chaos:workers`. */
import { failuresOf, judgeWorker, KNOWN_WORKERS } from './known-workers.ts'

const named = (name: string) => KNOWN_WORKERS.find((worker) => worker.name === name)!

test.concurrent('the example order service survives every experiment', async () => {
  const { exitCode, experiments } = await judgeWorker(named('example/correct'))
  expect(experiments.filter(({ outcome }) => outcome !== 'passed')).toEqual([])
  expect(experiments.filter(({ fault }) => fault !== null)).toHaveLength(9)
  const { findings } = experiments.find(({ name }) => name === 'kill-before-commit')!
  expect(findings).toMatchObject([{ kind: 'duplicated', cause: 'redelivery', fails: false }])
  expect(exitCode).toBe(0)
}, 120_000)

test.concurrent.each(['kafkajs/file-commits-first', 'producer/acks-1'])(
  'finds the bug of %s',
  async (name) => {
    const result = await judgeWorker(named(name))
    expect(failuresOf(result)).toEqual([named(name).bug])
    expect(result.exitCode).toBe(1)
  },
  120_000,
)

test.concurrent('does not judge a program that fails without faults', async () => {
  const command = () => ['sh', '-c', 'echo no database >&2; exit 3']
  expect(await judgeWorker({ ...named('kafkajs/correct'), command })).toMatchObject({
    exitCode: 2,
    experiments: [
      { name: 'no-faults', reason: 'Without faults, the program exited with code 3.', lastLines: ['no database'] },
    ],
  })
}, 120_000)
