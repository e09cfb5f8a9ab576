// `npm run scenario -- alerts`: Prometheus evaluates the unmodified alert rules while real nodes fail. The rules wait
// for minutes, so all incidents run at once, each in its own cluster. It needs a C compiler.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ensureDebianPackages } from '../../compat/debian.ts'
import { crashesAndSlowDisk, overdueScrubAndDeadConsumer, rollingRestartsAndUnreachableBroker } from './incidents.ts'

ensureDebianPackages(['prometheus'], ['promtool', '--version'])
const directory = mkdtempSync(join(tmpdir(), 'kavka-alerts-'))
const incidents = [rollingRestartsAndUnreachableBroker(), crashesAndSlowDisk(directory), overdueScrubAndDeadConsumer()]
let failures = 0
const report = (error: unknown): void => {
  failures++
  console.error(error)
}
await Promise.all(incidents.map((incident) => incident.catch(report)))
rmSync(directory, { recursive: true })
console.log(failures === 0 ? 'Every incident raised its alerts and no others.' : `${failures} incidents failed.`)
process.exit(failures === 0 ? 0 : 1)
