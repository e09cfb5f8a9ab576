/**
 * Creates each kind of resource on a node with 512 MiB until the node rejects it. The node must then serve scrapes and
 * the console's list, before and after `kill -9`. Needs root. Usage: main.ts [CASE…]
 */
import { brokerCases } from './broker-cases.ts'
import { LimitedNode, TOPIC } from './limited-node.ts'
import type { Rejection, SweepCase } from './limited-node.ts'
import { MemoryCgroup } from './memory-cgroup.ts'
import { metadataCases } from './metadata-cases.ts'
import { mixedCases } from './mixed-cases.ts'

const MIB = 2 ** 20
const FILL_MS_MAX = 180_000

const cases = { ...metadataCases, ...brokerCases, ...mixedCases }
const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(cases)
const unknown = names.find((name) => !Object.hasOwn(cases, name))
if (unknown !== undefined) {
  console.error(`Unknown case "${unknown}". The cases are: ${Object.keys(cases).join(', ')}`)
  process.exit(2)
}

let failures = 0
for (const name of names) {
  const startedMs = performance.now()
  const notes: string[] = []
  const hasPassed = await run(cases[name]!, notes)
  if (!hasPassed) failures++
  const seconds = Math.round((performance.now() - startedMs) / 1_000)
  console.log(`${hasPassed ? 'passed' : 'FAILED'}: ${name} (${seconds} s): ${notes.join('; ')}`)
}
console.log(`${names.length - failures} of ${names.length} cases passed`)
process.exitCode = failures === 0 ? 0 : 1

async function run(sweepCase: SweepCase, notes: string[]): Promise<boolean> {
  using cgroup = new MemoryCgroup(512 * MIB)
  await using node = await LimitedNode.create(sweepCase, cgroup)
  const server = node.cluster.node(1)
  try {
    await node.start()
    await fill(node, sweepCase, notes)
    await observe(node, sweepCase, notes)
    await server.signal('SIGKILL')
    notes.push('restart')
    await node.start()
    await observe(node, sweepCase, notes)
    await node.retry('DeleteTopics', { topics: [{ name: TOPIC }], timeoutMs: 60_000 })
    return true
  } catch (error) {
    notes.push(String(error).slice(0, 300), /JavaScript heap out of memory/.exec(server.log())?.[0] ?? '')
    return false
  }
}

async function fill(node: LimitedNode, sweepCase: SweepCase, notes: string[]): Promise<void> {
  const deadlineMs = performance.now() + FILL_MS_MAX
  let rejection: Rejection = null
  let rounds = 0
  try {
    while (rejection === null && rounds !== sweepCase.evictsWithinRounds) {
      if (performance.now() > deadlineMs) throw new Error('The node has rejected nothing')
      rejection = await sweepCase.round(node, rounds++)
    }
  } finally {
    notes.push(`${rounds} rounds`, rejection?.slice(0, 120) ?? 'no rejection')
  }
  if (rejection !== null && rounds === 1) throw new Error('The node has accepted nothing')
}

async function observe(node: LimitedNode, { list }: SweepCase, notes: string[]): Promise<void> {
  for (const encoding of ['identity', 'gzip']) {
    const text = await read(node, '/metrics', encoding)
    const mibOf = (name: string): number => Math.round(Number(new RegExp(`^${name} (.*)`, 'm').exec(text)![1]) / MIB)
    notes.push(`heap ${mibOf('nodejs_heap_size_used_bytes')} of ${mibOf('process_resident_memory_bytes')} MiB`)
  }
  const text = await read(node, `/api/v1${list}`, 'gzip')
  if (text.includes('"incomplete":true')) throw new Error(`The list is incomplete: ${text.slice(-100)}`)
  notes.push(`list ${Math.ceil(text.length / 1_024)} KiB`)
}

async function read(node: LimitedNode, path: string, encoding: string): Promise<string> {
  const response = await node.http(path, { headers: { 'accept-encoding': encoding } })
  const text = await response.text()
  if (!response.ok) throw new Error(`GET ${path}: ${response.status} ${text}`)
  return text
}
