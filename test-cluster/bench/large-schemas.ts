/**
 * Measures the longest step of every operation on schemas near the limits. A step is the work between two chances to
 * return to the event loop. Usage: `npm run bench -- schemas [NAME]`
 */
import { parseSchemaInSteps, readableTextInSteps } from '@kavka/schemas'
import type { Schema, SchemaType, Steps } from '@kavka/schemas'

const STEP_MS_MAX = 100

const times = <Item>(count: number, item: (index: number) => Item): Item[] =>
  Array.from({ length: count }, (_, at) => item(at))
const named = (count: number, value: unknown): object =>
  Object.fromEntries(times(count, (at) => [at.toString(36), value]))
const proto = (count: number, line: (at: number) => string, head = 'message M{', tail = '}'): string =>
  `syntax="proto3";${head}${times(count, line).join('')}${tail}`

const SCHEMAS: Record<string, [SchemaType, unknown]> = {
  'Avro fields': [
    'AVRO',
    { type: 'record', name: 'R', fields: times(25_000, (at) => ({ name: `f${at}`, type: 'int' })) },
  ],
  'Avro symbols': ['AVRO', { type: 'enum', name: 'E', symbols: times(90_000, (at) => `s${at}`) }],
  'Avro property': ['AVRO', { type: 'int', x: times(300_000, () => ({})) }],
  'Protobuf fields': ['PROTOBUF', proto(45_000, (at) => `int32 f${at}=${20_000 + at};`)],
  'Protobuf messages': ['PROTOBUF', proto(49_000, (at) => `message M${at}{}`, '', '')],
  'Protobuf maps': ['PROTOBUF', proto(9_000, (at) => `map<int32,M> f${at}=${20_000 + at};`)],
  'Protobuf escapes': ['PROTOBUF', proto(400_000, () => '\\n', 'option java_package="', '";')],
  'JSON properties': ['JSON', { properties: named(90_000, {}) }],
  'JSON enum': ['JSON', { enum: times(130_000, (at) => at) }],
  'JSON branches': ['JSON', { oneOf: times(50_000, (at) => ({ const: at })) }],
  'JSON patterns': ['JSON', { anyOf: times(19, (at) => ({ pattern: `${'a{990}'.repeat(10)}${at}` })) }],
}

/** CPU time of this thread, so that other processes do not count. */
function nowMs(): number {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1_000
}

for (const [name, [type, source]] of Object.entries(SCHEMAS)) {
  if (!name.includes(process.argv[2] ?? '')) continue
  let longest = { operation: '', ms: 0 }
  const run = <Value>(operation: string, steps: Steps<Value>): Value => {
    for (let startMs = nowMs(); ;) {
      const step = steps.next()
      const endMs = nowMs()
      if (endMs - startMs > longest.ms) longest = { operation, ms: endMs - startMs }
      if (step.done) return step.value
      startMs = endMs
    }
  }
  const parse = (text: string, isStored: boolean): Schema => {
    const parsed = run('parse', parseSchemaInSteps(type, text, [], { isStored }))
    if (!parsed.ok) throw new Error(`${name}: ${parsed.error}`)
    return parsed.value
  }
  const schema = parse(typeof source === 'string' ? source : JSON.stringify(source), false)
  const stored = parse(run('format', schema.formattedTextInSteps('serialized')), true)
  run('normalize', schema.normalizedTextInSteps())
  run('check', schema.checkReadsInSteps(stored))
  run('find tags', schema.taggedEntities())
  run('indent', readableTextInSteps(type, schema.canonicalText))
  console.log(`${name}: ${longest.ms.toFixed(0)} ms (${longest.operation})`)
  if (longest.ms > STEP_MS_MAX) process.exitCode = 1
}
