// `npm run scenario -- upgrade [--from COMMIT|DIRECTORY] [--rest-seconds N]`: upgrades, rolls back, upgrades again and
// finalizes under load, from an earlier commit or a built checkout.
import { parseArgs } from 'node:util'
import { buildOf, commandIn, LATEST_RELEASE } from '../../support/process/released-build.ts'
import { rollingUpgrade } from './rolling-upgrade.ts'

const { values } = parseArgs({
  options: { from: { type: 'string', default: LATEST_RELEASE }, 'rest-seconds': { type: 'string', default: '5' } },
})
const log = (line: string): void => console.log(line)
const from = commandIn(values.from) ?? buildOf(values.from, log)
const report = await rollingUpgrade({ from, restMs: Number(values['rest-seconds']) * 1000, log })
console.log(JSON.stringify(report))
const {
  verdict: { lost, duplicated, reordered },
  refused,
  offsetsKept,
} = report
process.exitCode = lost + duplicated + reordered + refused === 0 && offsetsKept ? 0 : 1
