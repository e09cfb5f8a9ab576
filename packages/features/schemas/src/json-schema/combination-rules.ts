/** Compatibility of `allOf`, `anyOf` and `oneOf`, and of the lists of types that count as `anyOf`. */
import { isPauseDue, type Steps, walkAll } from '../steps.ts'
import { difference, isCompatible, type Difference, type Nested } from './differences.ts'
import { areDisjoint } from './disjoint.ts'
import { areSame } from './same-subschemas.ts'
import { describeShape, family, isCombination, type Shape } from './shapes.ts'
import { LENIENT } from './unevaluated-rules.ts'

type Differences = readonly Difference[]

export interface ShapeComparison extends Nested {
  shapes(reader: Shape, writer: Shape): Steps<Differences>
  includesShape(outer: Shape, inner: Shape): Steps<boolean>
  dereferenced(shape: Shape): Shape
  spend(comparisons: number, extraDepth?: number): void
}

/** One member is enough: an alternative of the reader, or a part of the writer's `allOf`. */
export function* compareOneCombination(reader: Shape, writer: Shape, comparison: ShapeComparison): Steps<Differences> {
  const inReader = isCombination(reader)
  const members = (inReader ? reader : writer).members()
  const isEnough = members.length === 1 || (inReader ? reader.kind !== 'allOf' : writer.kind === 'allOf')
  comparison.spend(members.length)
  let closest: Differences | undefined
  for (const [index, member] of (isEnough ? members : []).entries()) {
    const differences = yield* inReader ? comparison.shapes(member, writer) : comparison.shapes(reader, member)
    if (isCompatible(differences)) {
      return [...differences, ...(yield* overlaps(reader, writer, [writer], new Map([[index, 0]]), comparison))]
    }
    if (family(comparison.dereferenced(member)) === family(inReader ? writer : reader)) closest ??= differences
  }
  return closest ?? [typeChanged(reader, writer)]
}

export function* compareCombinations(reader: Shape, writer: Shape, comparison: ShapeComparison): Steps<Differences> {
  const [read, written] = [reader.members(), writer.members()]
  comparison.spend(read.length + written.length)
  const changed = (rule: string, remedy: string): Difference => ({ ...typeChanged(reader, writer), rule, remedy })
  const isWidened =
    reader.kind === 'anyOf' ||
    (written.length === 1 && (read.length === 1 || reader.kind === 'oneOf')) ||
    (read.length === 1 && writer.kind === 'allOf')
  if (reader.kind !== writer.kind && !isWidened)
    return [changed('COMBINED_TYPE_CHANGED', `Keep ${writer.kind}, or use anyOf.`)]
  if (read.length > written.length && reader.kind === 'allOf') {
    return [changed('PRODUCT_TYPE_EXTENDED', 'Remove the added restriction from the reader.')]
  }
  if (read.length < written.length && writer.kind !== 'allOf') {
    return [changed('SUM_TYPE_NARROWED', "Keep all of the writer's alternatives in the reader.")]
  }
  const partners = yield* matching(read, written, comparison)
  if (partners.size >= Math.min(read.length, written.length)) {
    const matched = yield* walkAll(partners, ([r, w]) => comparison.shapes(read[r] as Shape, written[w] as Shape))
    return [...matched.flat(), ...(yield* overlaps(reader, writer, written, partners, comparison))]
  }
  // Unmatched members of the same kind are probably two versions of one member, and their differences are the cause.
  const taken = new Set(partners.values())
  const spare = read.filter((_, index) => !partners.has(index))
  const familyOf = (member: Shape): string => family(comparison.dereferenced(member))
  const causes = yield* walkAll(written, function* (member, index): Steps<Differences> {
    if (taken.has(index)) return []
    comparison.spend(spare.length)
    const at = spare.findIndex((each) => familyOf(each) === familyOf(member))
    return at < 0 ? [] : yield* comparison.shapes(spare.splice(at, 1)[0] as Shape, member)
  })
  const remedy = "Give each of the writer's subschemas a compatible counterpart in the reader."
  return [...causes.flat(), changed('COMBINED_TYPE_SUBSCHEMAS_CHANGED', remedy)]
}

/** A maximum matching of compatible members, from the reader's index to the writer's. */
function* matching(
  read: readonly Shape[],
  written: readonly Shape[],
  comparison: ShapeComparison,
): Steps<Map<number, number>> {
  const partners = new Map<number, number>()
  function* assign(writer: number, tried: Set<number>, depth: number): Steps<boolean> {
    // The search starts at the same position, because most members do not move.
    for (let step = 0; step < read.length; step++) {
      const reader = (writer + step) % read.length
      comparison.spend(1, depth)
      if (tried.has(reader)) continue
      if (!isCompatible(yield* comparison.shapes(read[reader] as Shape, written[writer] as Shape))) continue
      const rival = partners.get(reader)
      if (rival !== undefined && !(yield* assign(rival, tried.add(reader), depth + 1))) continue
      partners.set(reader, writer)
      return true
    }
    return false
  }
  for (let writer = 0; writer < written.length; writer++) yield* assign(writer, new Set(), 0)
  return partners
}

/** `oneOf` rejects a value that matches two branches, so a new or wider branch must not match the others' values. */
function* overlaps(
  reader: Shape,
  writer: Shape,
  written: readonly Shape[],
  partners: ReadonlyMap<number, number>,
  comparison: ShapeComparison,
): Steps<Difference[]> {
  const branches = reader.members()
  if (reader.kind !== 'oneOf' || branches.length === 1) return []
  const found: Difference[] = []
  for (const [index, branch] of branches.entries()) {
    const partner = written[partners.get(index) ?? -1]
    if (isPauseDue()) yield
    if (partner && written.length > 1 && (yield* isUnchanged(branch, partner, comparison))) continue
    for (const other of written) {
      if (other === partner || (yield* areDisjoint([branch.schema], [other.schema, writer.schema], comparison)))
        continue
      const message = `This branch of the reader's "oneOf" may also match values of the writer's ${other.schema.location}. A value that matches two branches is invalid.`
      const remedy = `Use "anyOf", or require a property with a different "const" in each branch. If the branch requires a property that the others do not declare, you can instead ${LENIENT}.`
      found.push(difference('ONE_OF_BRANCHES_OVERLAP', branch.schema, message, remedy))
      break
    }
  }
  return found
}

/** The writer's own `oneOf` has already excluded the overlaps of a branch that has not grown. */
function* isUnchanged(branch: Shape, partner: Shape, comparison: ShapeComparison): Steps<boolean> {
  return (
    (yield* comparison.includesShape(partner, branch)) || (yield* areSame(branch.schema, partner.schema, comparison))
  )
}

export function typeChanged(reader: Shape, writer: Shape): Difference {
  const message = `The reader (${describeShape(reader)}) does not accept everything that the writer (${describeShape(writer)}) allows.`
  return difference(
    'TYPE_CHANGED',
    reader.schema,
    message,
    'Keep the writer\'s schema, or make it one alternative of an "anyOf".',
  )
}
