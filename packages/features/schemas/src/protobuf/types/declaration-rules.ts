/** The rules of the Protobuf language that make a parsed declaration invalid. */
import { unsupported } from '../../rejection.ts'
import { isPauseDue, sortedBy, type Steps } from '../../steps.ts'
import { PROTOBUF_LIMITS } from '../syntax/limits.ts'
import {
  ENUM_NUMBER_MAX,
  type EnumNode,
  FIELD_NUMBER_MAX,
  type FileNode,
  isEdition,
  type MessageNode,
  type NumberRange,
  optionText,
  rangeEnd,
  type Reserved,
} from '../syntax/syntax-tree.ts'
import type { EnumType, Field, MessageType } from './linked-types.ts'
import { readLiteral } from './scalar-literals.ts'

const MAP_KEY_KINDS = /^(string|bool|(int|uint|sint|fixed|sfixed)(32|64))$/

export function checkField(field: Field, file: FileNode): void {
  const { node, number } = field
  const invalid = (reason: string): never => unsupported(`field ${field.fullName} ${reason}`)
  if (number < 1 || number > FIELD_NUMBER_MAX) invalid(`must have a number from 1 to ${FIELD_NUMBER_MAX}`)
  if (number >= 19_000 && number <= 19_999) invalid('has a number from 19000 to 19999, which Protobuf reserves')
  const isProto2 = file.syntax === null || file.syntax === 'proto2'
  if (node.label === 'required' && !isProto2) invalid('is required, which only proto2 allows')
  if (node.group !== null && !isProto2) invalid('is a group, which only proto2 allows')
  if (node.label === 'optional' && isEdition(file)) invalid('is optional; editions use features.field_presence instead')
  if (node.mapKey !== null && field.extendee !== null) invalid('is a map, which an extension cannot be')
  const defaultValue = node.options.find(({ path }) => path[0] === 'default')?.value
  if (defaultValue === undefined) return
  if (file.syntax === 'proto3') invalid('has a default value, which proto3 does not allow')
  if (field.isRepeated || field.message !== null) invalid('is repeated or a message, and cannot have a default value')
  const value = readLiteral(field, defaultValue)
  if (value === null || field.enum?.names.has(value as number) === false) {
    invalid(`has a default value that is not a valid ${node.type}`)
  }
}

export function* checkMessage(node: MessageNode, type: MessageType): Steps<void> {
  const extensions = node.extensionRanges.flatMap(({ ranges }) => ranges)
  yield* checkReservations(type.fullName, node.fields, [...node.reserved, extensions], 1, FIELD_NUMBER_MAX)
}

export function checkMapEntry(type: MessageType): void {
  const [key, value] = [type.fields.get(1), type.fields.get(2)]
  if (key === undefined || value === undefined || type.fields.size !== 2 || key.isRepeated || value.isRepeated) {
    unsupported(`map entry ${type.fullName} must have exactly the fields key = 1 and value = 2`)
  }
  if (!MAP_KEY_KINDS.test(key.kind)) unsupported(`the key of ${type.fullName} must be an integer, a bool or a string`)
}

export function* checkEnum(node: EnumNode, type: EnumType): Steps<void> {
  if (node.values.length === 0) unsupported(`enum ${type.fullName} has no values`)
  if (!type.isClosed && node.values[0]?.number !== 0) unsupported(`the first value of enum ${type.fullName} must be 0`)
  const allowsAlias = optionText(node.options, 'allow_alias') === 'true'
  for (const { name, number } of node.values) {
    if (isPauseDue()) yield
    if (number !== (number | 0)) unsupported(`the number of ${type.fullName}.${name} does not fit in 32 bits`)
    const first = type.names.get(number)
    if (first === name || allowsAlias) continue
    unsupported(
      `${first} and ${name} in enum ${type.fullName} both have number ${number}; set option allow_alias = true`,
    )
  }
  yield* checkReservations(type.fullName, node.values, node.reserved, -ENUM_NUMBER_MAX - 1, ENUM_NUMBER_MAX)
}

function* checkReservations(
  owner: string,
  members: readonly { readonly name: string; readonly number: number }[],
  reserved: readonly Reserved[],
  min: number,
  max: number,
): Steps<void> {
  const items = reserved.flat()
  const names = new Set(items.filter((item) => typeof item === 'string'))
  const ranges = items.filter((item): item is NumberRange => typeof item !== 'string')
  if (ranges.length > PROTOBUF_LIMITS.ranges)
    unsupported(`${owner} has more than ${PROTOBUF_LIMITS.ranges} number ranges`)
  for (const range of ranges) {
    const end = rangeEnd(range, max)
    if (range.from < min || end < range.from || end > max)
      unsupported(`${owner} has the invalid range ${range.from} to ${end}`)
  }
  if (items.length === 0) return
  const pending = ranges.sort((a, b) => b.from - a.from)
  let coveredUntil = -Infinity
  for (const { name, number } of yield* sortedBy(members, (member) => member.number)) {
    if (isPauseDue()) yield
    if (names.has(name)) unsupported(`${owner}.${name} has a reserved name`)
    while (pending.length > 0 && pending.at(-1)!.from <= number)
      coveredUntil = Math.max(coveredUntil, rangeEnd(pending.pop()!, max))
    if (number <= coveredUntil) {
      unsupported(`${owner}.${name} has number ${number}, which is reserved or in an extension range`)
    }
  }
}
