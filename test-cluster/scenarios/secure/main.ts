// `npm run scenario -- secure`: secures a running cluster, adds ACLs and HTTPS to another one, grows a secured node and
// rotates credentials, under load.
import { protectWhileRunning } from './protect-while-running.ts'
import { rotateWhileRunning } from './rotate-while-running.ts'
import { secureWhileRunning } from './secure-while-running.ts'

const log = (line: string): void => console.log(line)
const secured = await secureWhileRunning(log)
console.log(JSON.stringify(secured))
const added = await protectWhileRunning(log)
console.log(JSON.stringify(added))
const rotated = await rotateWhileRunning(log)
console.log(JSON.stringify(rotated))
const wrong = [...secured.verdicts, added.verdict, rotated.verdict].reduce(
  (sum, { lost, duplicated, reordered }) => sum + lost + duplicated + reordered,
  secured.refused + added.wrong.length + rotated.accepted.length,
)
// Exit explicitly, because open connections would keep this process alive.
process.exit(wrong === 0 && !secured.isOpen ? 0 : 1)
