/** Compatibility of oneofs. Their names are not encoded, so they are matched by the numbers of their fields. */
import type { Finding } from '../schema.ts'
import { isPauseDue, type Steps } from '../steps.ts'
import type { Field, MessageType } from './types/linked-types.ts'

export function* oneofChanges(reader: MessageType, writer: MessageType): Steps<Finding[]> {
  const findings: Finding[] = []
  const readerOneofs = yield* oneofsOf(reader)
  for (const [name, members] of readerOneofs) {
    if (isPauseDue(members.length)) yield
    const written = members.flatMap(({ number }) => writer.fields.get(number) ?? [])
    if (new Set(written.map((field) => field.oneof ?? field.number)).size <= 1) continue
    const isSeveral = written.filter(({ oneof }) => oneof === null).length > 1
    findings.push({
      rule: isSeveral ? 'MULTIPLE_FIELDS_MOVED_TO_ONEOF' : 'FIELD_MOVED_TO_EXISTING_ONEOF',
      path: `${reader.fullName}.${name}`,
      message: `The writer can set several of ${written.map((field) => field.name).join(', ')}, but the reader's oneof ${name} keeps only one of them.`,
      remedy: 'Leave existing fields outside the oneof, and add fields with new numbers to it.',
    })
  }
  for (const [name, members] of yield* oneofsOf(writer)) {
    if (isPauseDue(members.length)) yield
    const lost = members.filter(({ number }) => !reader.fields.has(number))
    // Removing a whole oneof is like removing a field.
    if (lost.length === members.length && !readerOneofs.has(name)) continue
    for (const field of lost) {
      findings.push({
        rule: 'ONEOF_FIELD_REMOVED',
        path: field.fullName,
        message: `The writer's oneof ${name} has the field ${field.name} = ${field.number}, but the reader does not.`,
        remedy: 'Keep the field in the oneof in both schemas.',
      })
    }
  }
  return findings
}

function* oneofsOf(type: MessageType): Steps<Map<string, Field[]>> {
  const oneofs = new Map<string, Field[]>()
  for (const field of type.fields.values()) {
    if (isPauseDue()) yield
    if (field.oneof === null) continue
    oneofs.getOrInsert(field.oneof, []).push(field)
  }
  return oneofs
}
