// `npm run scenario -- silent`: checks that silent hosts fail over quickly and that healthy brokers are not fenced.
import { parseArgs } from 'node:util'
import { installTools, probeMachine } from '../../chaos/machine/machine.ts'
import { timeClients } from './clients.ts'
import { timeFailovers, writeToIsolatedLeader } from './failures.ts'
import { BACKLOG, raiseFalseAlarms, starveNodes } from './false-alarms.ts'
import { Stage } from './stage.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { rounds: { type: 'string', default: '3' }, set: { type: 'string', multiple: true, default: [] } },
})
const parts: Readonly<Record<string, (stage: Stage) => Promise<void>>> = {
  failover: (stage) => timeFailovers(stage, Number(values.rounds)),
  acks: writeToIsolatedLeader,
  'false-alarms': raiseFalseAlarms,
  starvation: starveNodes,
  clients: timeClients,
}
const chosen = positionals.length > 0 ? positionals : ['failover', 'acks', 'false-alarms', 'starvation']
if (chosen.some((name) => !Object.hasOwn(parts, name)) || !(Number(values.rounds) >= 1)) {
  console.error(`Usage: npm run scenario -- silent [--rounds N] [--set KEY=VALUE]… [${Object.keys(parts).join('|')}]…`)
  process.exit(2)
}

installTools(console.log)
const { network } = probeMachine()
if (network !== null) {
  console.error(`Cannot create network namespaces: ${network}. Run this scenario as root on Linux, with ip and nft.`)
  process.exit(2)
}

const settings = values.set.map((text) => [text.slice(0, text.indexOf('=')), text.slice(text.indexOf('=') + 1)])
const stage = await Stage.create({ 'socket.listen.backlog.size': String(BACKLOG), ...Object.fromEntries(settings) })
for (const signal of ['SIGINT', 'SIGTERM'] as const)
  process.once(signal, () => void stage.dispose().finally(() => process.exit(130)))
try {
  await stage.cluster.startAll()
  for (const name of chosen) await parts[name]!(stage)
} catch (error) {
  for (const node of stage.cluster.nodes) console.error(`=== node ${node.nodeId}\n${node.log().slice(-4_000)}`)
  throw error
} finally {
  await stage.dispose()
}
