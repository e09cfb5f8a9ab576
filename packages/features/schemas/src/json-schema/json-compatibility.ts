/**
 * Compares two JSON Schemas structurally, with the rules and rule names of Confluent's registry. Where those rules
 * would pass a change without showing that the reader accepts the writer's values, the change is incompatible.
 */
import { Findings } from '../findings.ts'
import { SCHEMA_LIMITS } from '../limits.ts'
import type { Compatibility } from '../schema.ts'
import { isPauseDue, mapAll, type Steps } from '../steps.ts'
import { compareCombinations, compareOneCombination, type ShapeComparison, typeChanged } from './combination-rules.ts'
import type { CompiledSchema } from './compile-subschemas.ts'
import { conjunctsOf, possibleTypes } from './conjuncts.ts'
import { compareBounds, compareEnums, compareMultiples, comparePatterns } from './constraint-rules.ts'
import { compareArrays, compareObjects } from './content-rules.ts'
import { difference, isCompatible, type Difference } from './differences.ts'
import { compareFurtherKeywords } from './further-keywords.ts'
import type { Pattern } from './pattern.ts'
import { areSame } from './same-subschemas.ts'
import { family, isCombination, shapeOf, type Shape } from './shapes.ts'
import { BOUND_KEYWORDS, hasFurtherKeywords, type Subschema } from './subschema.ts'

type Differences = readonly Difference[]

/** Each reading is a way in which validators interpret the two schemas. The reader must accept the writer in all. */
export function checkJsonReads(
  readings: Steps<[reader: CompiledSchema, writer: CompiledSchema][]>,
  isLenient: boolean,
): Steps<Compatibility> {
  return Findings.of('#', function* (findings) {
    const reported = new Set<string>()
    for (const [reader, writer] of yield* readings) {
      const comparison = new Comparison(findings, isLenient, new Comparison(findings, false, null))
      for (const found of yield* compareRoots(reader, writer, comparison)) {
        const key = `${found.path} ${found.message}`
        if (reported.has(key)) continue
        reported.add(key)
        if (found.isWarning) findings.warn(found)
        else findings.incompatible(found)
      }
    }
  })
}

function* compareRoots(reader: CompiledSchema, writer: CompiledSchema, comparison: Comparison): Steps<Differences> {
  if (!reader.isDynamic && !writer.isDynamic) return yield* comparison.compare(reader.root, writer.root)
  if (yield* areSame(reader.root, writer.root, comparison, true)) return []
  const message =
    'The target of a dynamic reference depends on the path to it, so the check cannot compare the schemas.'
  const remedy = 'Change only annotations, or set the compatibility level of the subject to NONE.'
  return [difference('UNCHECKED_KEYWORD_CHANGED', reader.root, message, remedy)]
}

interface Pair {
  /** Null while the pair is being compared. */
  differences: readonly Difference[] | null
  /** A recursive schema has assumed that the pair is compatible. */
  isAssumed: boolean
  readonly valueDepth: number
}

/** Keeps the lists short without dropping the incompatibilities that decide the verdict. */
function limited(differences: readonly Difference[]): readonly Difference[] {
  if (differences.length <= SCHEMA_LIMITS.findings) return differences
  const distinct = [...new Set(differences)]
  return [undefined, true].flatMap((kind) =>
    distinct.filter(({ isWarning }) => isWarning === kind).slice(0, SCHEMA_LIMITS.findings),
  )
}

class Comparison implements ShapeComparison {
  readonly isLenient: boolean
  readonly fillsDefaults: boolean
  readonly #findings: Findings
  readonly #exact: Comparison
  readonly #pairs = new Map<Shape, Map<Shape, Pair>>()
  /** The pairs that were found compatible, in order. */
  readonly #compatible: [reader: Shape, writer: Shape][] = []
  #depth = 0
  #valueDepth = 0

  /** `exact` compares without allowances. It is null for that comparison itself. */
  constructor(findings: Findings, isLenient: boolean, exact: Comparison | null) {
    this.#findings = findings
    this.isLenient = isLenient
    this.fillsDefaults = exact !== null
    this.#exact = exact ?? this
  }

  *compare(reader: Subschema, writer: Subschema): Steps<Differences> {
    this.#valueDepth++
    const differences = yield* this.shapes(shapeOf(reader), shapeOf(writer))
    this.#valueDepth--
    return differences
  }

  *includes(outer: Subschema, inner: Subschema): Steps<boolean> {
    return isCompatible(yield* this.#exact.compare(outer, inner))
  }

  *includesShape(outer: Shape, inner: Shape): Steps<boolean> {
    return isCompatible(yield* this.#exact.shapes(outer, inner))
  }

  acceptsAnything(schema: Subschema): boolean {
    const shape = this.dereferenced(shapeOf(schema))
    return shape.kind === 'any' && !hasFurtherKeywords(shape.schema)
  }

  matches(pattern: Pattern, name: string): boolean | null {
    this.spend(1 + (name.length * pattern.size) / 256)
    return pattern.matches(name)
  }

  spend(comparisons: number, extraDepth = 0): void {
    this.#findings.spend(this.#depth + extraDepth, comparisons)
  }

  dereferenced(shape: Shape): Shape {
    let target = shape
    // A `ref` with further keywords is more than its target.
    while (target.kind === 'ref' && !(target === shapeOf(target.schema) && hasFurtherKeywords(target.schema))) {
      this.spend(1)
      target = target.members()[0] as Shape
    }
    return target
  }

  *shapes(readerShape: Shape, writerShape: Shape): Steps<Differences> {
    this.spend(1)
    if (isPauseDue()) yield
    const [reader, writer] = [this.dereferenced(readerShape), this.dereferenced(writerShape)]
    const pairs = this.#pairs.getOrInsertComputed(reader, () => new Map())
    const known = pairs.get(writer)
    if (known?.differences === null && known.valueDepth === this.#valueDepth) {
      // A schema that applies itself to the same value has no defined meaning.
      return (yield* areSame(reader.schema, writer.schema, this)) ? [] : [typeChanged(reader, writer)]
    }
    if (known !== undefined) {
      known.isAssumed ||= known.differences === null
      this.spend((known.differences?.length ?? 0) >> 3)
      return known.differences ?? []
    }
    const pair: Pair = { differences: null, isAssumed: false, valueDepth: this.#valueDepth }
    pairs.set(writer, pair)
    const earlier = this.#compatible.length
    this.#depth++
    const isWhole = reader === shapeOf(reader.schema) && writer.kind !== 'never'
    pair.differences = limited([
      ...(yield* this.#decide(reader, writer)),
      ...(isWhole ? yield* compareFurtherKeywords(reader.schema, writer.schema, this) : []),
    ])
    this.#depth--
    if (isCompatible(pair.differences)) this.#compatible.push([reader, writer])
    // The assumption was wrong, so the verdicts that may rest on it are void.
    else if (pair.isAssumed) for (const [a, b] of this.#compatible.splice(earlier)) this.#pairs.get(a)?.delete(b)
    return pair.differences
  }

  *#decide(reader: Shape, writer: Shape): Steps<Differences> {
    if (reader.kind === 'any' || writer.kind === 'never') return []
    // `members` builds its shapes without a pause unless they exist.
    for (const { kind, schema } of [reader, writer]) {
      if (kind === 'allOf' || kind === 'anyOf' || kind === 'oneOf') {
        this.spend((schema[kind]?.length ?? 0) / 16)
        yield* mapAll(schema[kind] ?? [], shapeOf)
      }
    }
    if (reader.kind === 'ref') return yield* this.shapes(reader.members()[0] as Shape, writer)
    if (writer.kind === 'ref') {
      const asWhole = isCombination(reader) ? yield* compareOneCombination(reader, writer, this) : null
      return asWhole && isCompatible(asWhole) ? asWhole : yield* this.shapes(reader, writer.members()[0] as Shape)
    }
    if (isCombination(reader) && isCombination(writer)) return yield* compareCombinations(reader, writer, this)
    if (isCombination(reader) || isCombination(writer)) return yield* compareOneCombination(reader, writer, this)
    if (family(reader) !== family(writer)) return [typeChanged(reader, writer)]
    const [read, written] = [reader.schema, writer.schema]
    if (reader.kind === 'enum') return compareEnums(read, written, this)
    if (reader.kind === 'not') {
      if (yield* this.includes(written.not as Subschema, read.not as Subschema)) return []
      const message = 'The reader\'s "not" excludes values that the writer\'s "not" allows.'
      return [difference('NOT_TYPE_EXTENDED', read, message, 'Exclude no more than the writer does.')]
    }
    const narrowed = this.#narrowedType(reader, writer)
    if (narrowed !== null) return [narrowed]
    if (family(reader) === 'number')
      return [...compareBounds(read, written, BOUND_KEYWORDS), ...compareMultiples(read, written)]
    if (reader.kind === 'string')
      return [...compareBounds(read, written, ['minLength', 'maxLength']), ...comparePatterns(read, written)]
    if (reader.kind === 'object') return yield* compareObjects(read, written, this)
    return reader.kind === 'array' ? yield* compareArrays(read, written, this) : []
  }

  #narrowedType(reader: Shape, writer: Shape): Difference | null {
    const [read, written] = [reader.schema, writer.schema]
    const narrowed = (message: string, remedy: string): Difference => difference('TYPE_NARROWED', read, message, remedy)
    if (reader.kind === 'integer' && writer.kind === 'number')
      return { ...typeChanged(reader, writer), rule: 'TYPE_NARROWED' }
    if (reader.kind === 'integer' && read.needsIntegerLiteral && !written.needsIntegerLiteral) {
      return narrowed("The reader's draft 4 rejects an integer such as 1.0.", 'Use draft 6 or later in the reader.')
    }
    if (read.types === undefined || written.types !== undefined) return null
    if (possibleTypes(conjunctsOf([written], this)).every((type) => type === family(reader))) return null
    return narrowed('The writer has no "type", so it allows values of other types.', 'Remove "type" from the reader.')
  }
}
