/** Generates two related .proto files from a seed. Maps, groups and nested messages come in any order. */
import { type Choices, relatedPair } from './related-pair.ts'

const INTEGERS = [
  'int32',
  'int64',
  'uint32',
  'uint64',
  'sint32',
  'sint64',
  'fixed32',
  'fixed64',
  'sfixed32',
  'sfixed64',
]
const TYPES = [...INTEGERS, 'bool', 'float', 'double', 'string', 'string', 'bytes', 'E', 'Leaf']

export function protobufPair(seed: number, hasGroups: boolean): [string, string] {
  const isProto2 = seed % 2 === 0
  return relatedPair(seed, 0.04, (pick) => {
    const label = isProto2 ? 'optional ' : ''
    const shared = `message Leaf { ${label}string text = 1; } enum E { ZERO = 0; ONE = 1; MINUS = -1; }`
    return `syntax = "proto${isProto2 ? 2 : 3}"; message M { ${members(pick, 'm', isProto2, hasGroups)} } ${shared}`
  })
}

function members(pick: Choices, scope: string, isProto2: boolean, hasGroups: boolean): string {
  const labels = isProto2 ? ['optional ', 'optional ', 'repeated ', 'required '] : ['', '', 'optional ', 'repeated ']
  const kinds = ['field', 'field', 'oneof', 'oneof', 'map', 'none']
  if (scope.length < 3) kinds.push('message', 'message')
  if (isProto2 && hasGroups) kinds.push('group')
  const oneofs = new Map<string, string[]>()
  const lines = [3, 1, 2, 16, 5, 4].map((number, index) => {
    const path = `${scope}${index}`
    const field = `${pick(`${path}type`, TYPES)} f${number} = ${number};`
    const kind = pick(`${path}kind`, kinds)
    if (kind === 'field') return pick(`${path}label`, labels) + field
    if (kind === 'map') return `map<${pick(`${path}key`, ['string', 'int32'])}, ${field.replace(' ', '> ')}`
    if (kind === 'message') return `message N${index} { ${members(pick, path, isProto2, hasGroups)} }`
    if (kind === 'group') return `optional group G${index} = ${number} { optional int32 n = 1; }`
    const name = pick(`${path}oneof`, ['o', 'o', 'p'])
    if (kind === 'oneof') oneofs.set(name, [...(oneofs.get(name) ?? []), field])
    return ''
  })
  return [...lines, ...[...oneofs].map(([name, fields]) => `oneof ${name} { ${fields.join(' ')} }`)].join(' ')
}
