// One side of a pair: a cluster and its load generator. The parent process starts the loads of both sides together.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { Comparison } from '../comparison.ts'
import { allMeasurements } from '../measurements/all-measurements.ts'
import { resultKey } from '../results-file.ts'
import { runToEnd } from '../run-to-end.ts'
import { schedule } from '../schedule.ts'
import type { SideMessage, SideTask } from './run-pair.ts'

const { side, names, rounds, done, sizes, baseline, cpuProfiles } = JSON.parse(process.argv[2]!) as SideTask
const measurements = allMeasurements
  .filter(({ name }) => names.includes(name))
  .map((one) => ({ ...one, sides: [side] }))
let finishedCount = 0

function send(message: SideMessage): void {
  assert(process.send, 'a side runs as a child process')
  process.send(message)
}

const stop = (): boolean => process.kill(process.pid, 'SIGTERM')
process.on('disconnect', stop)
await runToEnd(
  new Comparison(
    {
      passes: schedule(measurements, rounds, new Set(done.map((one) => resultKey({ ...one, side })))),
      sizes,
      baseline,
      cpuProfiles,
    },
    {
      record(line) {
        finishedCount++
        send({ kind: 'result', line })
      },
      log: (line) => console.error(line),
      async waitForOtherSide() {
        send({ kind: 'waiting', finishedCount })
        await once(process, 'message')
      },
    },
  ),
)
process.off('disconnect', stop)
