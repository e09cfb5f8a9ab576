/**
 * Compatibility of properties and tuple items. It depends on the content model: an open model allows any undeclared
 * member, a closed model allows none, and a partially open model restricts them with a subschema.
 */
import { describeJson } from '../json/json-value.ts'
import { holdsForSome, isPauseDue, mapAll, type Steps } from '../steps.ts'
import { compareBounds } from './constraint-rules.ts'
import { difference, isCompatible, type Difference, type Nested } from './differences.ts'
import type { Pattern } from './pattern.ts'
import { compareDependencies, newlyRequired } from './presence-rules.ts'
import { restOf, type Subschema } from './subschema.ts'
import { LENIENT, type MemberKind, memberRemoved, unevaluatedNames } from './unevaluated-rules.ts'

type Differences = readonly Difference[]

export function* compareObjects(reader: Subschema, writer: Subschema, nested: Nested): Steps<Difference[]> {
  const found: Differences[] = [
    compareBounds(reader, writer, ['minProperties', 'maxProperties']),
    yield* compareRest('PROPERTIES', reader, reader.additionalProperties, restOf(writer), nested),
    yield* newlyRequired(reader, writer, nested),
    yield* compareDependencies(reader, writer, nested),
    yield* comparePatternProperties(reader, writer, nested),
  ]
  const writerRest = yield* restByName(writer, 'PROPERTY', nested)
  const sources = new Set(writer.patternProperties?.map(([{ source }]) => source))
  const newPatterns = reader.patternProperties?.filter(([{ source }]) => !sources.has(source)) ?? []
  nested.spend((reader.properties?.size ?? 0) + (writer.properties?.size ?? 0))
  for (const [name, schema] of reader.properties ?? []) {
    if (isPauseDue()) yield
    const written = writer.properties?.get(name)
    if (written !== undefined) found.push(yield* nested.compare(schema, written))
    else if (!nested.isLenient || writer.required?.has(name)) {
      const { certain, mayMatch } = yield* matching(writer.patternProperties, name, nested)
      const rests = mayMatch ? certain : [writerRest(name) ?? []].flat()
      found.push(yield* added('PROPERTY', `property ${describeJson(name)}`, schema, rests, nested))
    }
  }
  for (const [name, schema] of writer.properties ?? []) {
    if (isPauseDue()) yield
    const isKept = reader.properties?.has(name) === true
    if (!isKept && nested.isLenient && !writer.required?.has(name)) continue
    // A pattern that both schemas have is already compared.
    const { possible } = yield* matching(newPatterns, name, nested)
    const isCovered = isKept || (yield* matching(reader.patternProperties, name, nested)).certain.length > 0
    for (const rest of isCovered ? possible : [...possible, reader.additionalProperties]) {
      if (rest === undefined) continue
      const differences = yield* nested.compare(rest, schema)
      if (isCompatible(differences)) continue
      found.push(isKept ? differences : [memberRemoved('PROPERTY', `property ${describeJson(name)}`, schema, rest)])
    }
  }
  return found.flat()
}

export function* compareArrays(reader: Subschema, writer: Subschema, nested: Nested): Steps<Difference[]> {
  const found: Differences[] = [
    compareBounds(reader, writer, ['minItems', 'maxItems']),
    yield* compareRest('ITEMS', reader, reader.items, restOf(writer, 'ITEM'), nested),
  ]
  if (reader.uniqueItems && !writer.uniqueItems) {
    const message = 'The reader requires unique items, and the writer does not.'
    found.push([difference('UNIQUE_ITEMS_ADDED', reader, message, 'Remove uniqueItems from the reader.')])
  }
  const writerRest = yield* restByName(writer, 'ITEM', nested)
  const length = Math.max(reader.tuple?.length ?? 0, writer.tuple?.length ?? 0)
  nested.spend(length)
  for (let index = 0; index < length; index++) {
    if (isPauseDue()) yield
    const [read, written] = [reader.tuple?.[index], writer.tuple?.[index]]
    const label = `item ${index}`
    if (read && written) found.push(yield* nested.compare(read, written))
    else if (read) found.push(yield* added('ITEM', label, read, [writerRest(String(index)) ?? []].flat(), nested))
    else if (written && reader.items && !isCompatible(yield* nested.compare(reader.items, written))) {
      found.push([memberRemoved('ITEM', label, written, reader.items)])
    }
  }
  return found.flat()
}

/** Returns what the writer applies to a member that it neither declares nor matches with a pattern. */
function* restByName(
  writer: Subschema,
  kind: MemberKind,
  nested: Nested,
): Steps<(name: string) => Subschema | undefined> {
  const rest = restOf(writer, kind)
  const unevaluated = kind === 'ITEM' ? writer.unevaluatedItems : writer.unevaluatedProperties
  if (rest !== undefined || unevaluated === undefined) return () => rest
  const applies = yield* unevaluatedNames(writer, kind, nested)
  return (name) => (applies(name) ? unevaluated : undefined)
}

/** A pattern that is not enforced possibly matches. */
function* matching(patterns: Subschema['patternProperties'] = [], name: string, nested: Nested) {
  const matches = yield* mapAll(patterns, ([pattern]) => nested.matches(pattern, name))
  const where = (test: (match: boolean | null | undefined) => boolean): Subschema[] =>
    patterns.filter((_, index) => test(matches[index])).map(([, schema]) => schema)
  const possible = where((match) => match !== false)
  return { certain: where((match) => match === true), possible, mayMatch: possible.length > 0 }
}

/** The writer applies all of `rests` to the member. Without any, its content model is open. */
function* added(
  kind: MemberKind,
  label: string,
  schema: Subschema,
  rests: readonly Subschema[],
  nested: Nested,
): Steps<Difference[]> {
  if (nested.acceptsAnything(schema)) return []
  const [rest] = rests.filter((each) => !nested.acceptsAnything(each))
  if (rest === undefined) {
    const message = `The reader restricts the ${label}. The writer does not declare it, so it may have written any value there.`
    const remedy =
      kind === 'ITEM'
        ? 'Declare the item as {}.'
        : `Declare it as {}, or ${LENIENT}. With "additionalProperties": false from the first version on, optional properties can be added.`
    return [difference(`${kind}_ADDED_TO_OPEN_CONTENT_MODEL`, schema, message, remedy)]
  }
  const covers = function* (each: Subschema): Steps<boolean> {
    return isCompatible(yield* nested.compare(schema, each))
  }
  if (yield* holdsForSome(rests, covers)) return []
  const message = `The reader's ${label} does not accept everything that the writer allows there (${rest.location}).`
  const remedy = `Make it at least as permissive as the writer's ${rest.location}.`
  return [difference(`${kind}_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`, schema, message, remedy)]
}

/** Covers the properties that the writer does not declare by name. */
function* comparePatternProperties(reader: Subschema, writer: Subschema, nested: Nested): Steps<Difference[]> {
  const [read, written] = [reader.patternProperties ?? [], writer.patternProperties ?? []]
  if (read.length + written.length === 0) return []
  const found: Differences[] = []
  const writtenBySource = new Map(written.map(([{ source }, schema]) => [source, schema]))
  const labelOf = ({ source }: Pattern): string => `properties that match ${describeJson(source)}`
  for (const [pattern, schema] of read) {
    if (isPauseDue()) yield
    const same = writtenBySource.get(pattern.source)
    if (same !== undefined) {
      found.push(yield* nested.compare(schema, same))
      continue
    }
    nested.spend(written.length)
    const overlapping = written.filter(([other]) => pattern.mayOverlap(other)).map(([, each]) => [each])
    const rest = restOf(writer)
    for (const rests of nested.isLenient && !rest ? overlapping : [...overlapping, rest ? [rest] : []]) {
      found.push(yield* added('PROPERTY', labelOf(pattern), schema, rests, nested))
    }
  }
  const rest = reader.additionalProperties
  const sources = new Set(read.map(([{ source }]) => source))
  for (const [pattern, schema] of written) {
    if (isPauseDue()) yield
    if (rest === undefined || sources.has(pattern.source) || isCompatible(yield* nested.compare(rest, schema))) continue
    found.push([memberRemoved('PROPERTY', labelOf(pattern), schema, rest)])
  }
  return found.flat()
}

function* compareRest(
  kind: 'PROPERTIES' | 'ITEMS',
  reader: Subschema,
  read: Subschema | undefined,
  written: Subschema | undefined,
  nested: Nested,
): Steps<Differences> {
  if (read === undefined || nested.acceptsAnything(read) || written?.json === false) return []
  if (written !== undefined && read.json !== false) return yield* nested.compare(read, written)
  const [rule, verb] = read.json === false ? ['REMOVED', 'rejects'] : ['NARROWED', 'restricts']
  const message = `The reader ${verb} undeclared ${kind.toLowerCase()} that the writer allows.`
  return [
    difference(`ADDITIONAL_${kind}_${rule}`, reader, message, `Make ${read.location} as permissive as in the writer.`),
  ]
}
