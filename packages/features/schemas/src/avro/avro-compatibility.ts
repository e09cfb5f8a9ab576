/**
 * Avro's schema resolution rules, with the verdicts of Apache Avro's `SchemaCompatibility`. A change of meaning is
 * incompatible too. One pass decides each pair of types, and a second explains the result, because a branch of a union
 * may fail without being a finding.
 */
import { Findings } from '../findings.ts'
import type { Compatibility } from '../schema.ts'
import { holdsForAll, holdsForSome, isPauseDue, type Steps, walkAll } from '../steps.ts'
import { branchName, describeType, isNamed, isPrimitiveName } from './avro-type.ts'
import type { AvroType, EnumType, Field, NamedType, RecordType, UnionType } from './avro-type.ts'
import { changesMeaning, probableRename, silentChange } from './silent-changes.ts'

/** The reader types to which a writer type is promoted. */
const PROMOTIONS: Partial<Record<AvroType['kind'], readonly string[]>> = {
  int: ['long', 'float', 'double'],
  long: ['float', 'double'],
  float: ['double'],
  string: ['bytes'],
  bytes: ['string'],
}

export function checkAvroReads(reader: AvroType, writer: AvroType): Steps<Compatibility> {
  const root = isNamed(reader) ? reader.name : '(root)'
  return Findings.of(root, (findings) => new Resolution(findings).explain(reader, writer, root, 0))
}

function namesMatch(reader: NamedType, writer: NamedType): boolean {
  return reader.name === writer.name || reader.aliases.some((alias) => alias.fullName === writer.fullName)
}

/** True if the two types correspond, whatever they contain. */
export function corresponds(reader: AvroType, writer: AvroType): boolean {
  if (reader.kind !== writer.kind) return PROMOTIONS[writer.kind]?.includes(reader.kind) ?? false
  return !isNamed(reader) || namesMatch(reader, writer as NamedType)
}

export function writerFieldsOf(field: Field, writer: RecordType): Field[] {
  if (field.aliases.length === 0)
    return writer.fieldsByName.has(field.name) ? [writer.fieldsByName.get(field.name)!] : []
  return [...new Set([field.name, ...field.aliases])].flatMap((name) => writer.fieldsByName.get(name) ?? [])
}

/** Most fields are of this kind, and they have nothing to explain. */
function areSamePrimitive(reader: AvroType, writer: AvroType): boolean {
  if (reader.kind !== writer.kind || reader.kind === 'union' || writer.kind === 'union') return false
  return isPrimitiveName(reader.kind) && reader.properties.size + writer.properties.size === 0
}

function missingSymbols(reader: EnumType, writer: EnumType): string[] {
  return writer.symbols.filter((symbol) => !reader.indexes.has(symbol))
}

class Resolution {
  readonly #findings: Findings
  readonly #verdicts = new Map<AvroType, Map<AvroType, boolean>>()
  readonly #explained = new Map<AvroType, Set<AvroType>>()

  constructor(findings: Findings) {
    this.#findings = findings
  }

  *#reads(reader: AvroType, writer: AvroType, depth: number): Steps<boolean> {
    this.#findings.spend(depth, isNamed(reader) ? 1 + reader.aliases.length : 1)
    if (reader.kind !== 'union' && writer.kind !== 'union' && !corresponds(reader, writer)) return false
    const verdicts = this.#verdicts.getOrInsertComputed(reader, () => new Map())
    let verdict = verdicts.get(writer)
    if (verdict === undefined) {
      // A recursive type is compatible unless another part of it is not.
      verdicts.set(writer, true)
      verdict = yield* this.#decide(reader, writer, depth + 1)
      verdicts.set(writer, verdict)
    }
    return verdict
  }

  *#decide(reader: AvroType, writer: AvroType, depth: number): Steps<boolean> {
    if (writer.kind === 'union')
      return yield* holdsForAll(writer.branches, (branch) => this.#reads(reader, branch, depth))
    if (reader.kind === 'union')
      return yield* holdsForSome(reader.branches, (branch) => this.#reads(branch, writer, depth))
    if ('element' in reader && 'element' in writer) return yield* this.#reads(reader.element, writer.element, depth)
    if (reader.kind === 'fixed' && writer.kind === 'fixed') return reader.size === writer.size
    if (reader.kind === 'enum' && writer.kind === 'enum') {
      this.#findings.spend(depth, writer.symbols.length)
      return reader.default !== undefined || missingSymbols(reader, writer).length === 0
    }
    if (reader.kind !== 'record' || writer.kind !== 'record') return true
    for (const field of reader.fields) {
      if (isPauseDue()) yield
      this.#findings.spend(depth, 1 + field.aliases.length)
      const [written, second] = writerFieldsOf(field, writer)
      if (written === undefined && field.default !== undefined) continue
      if (written === undefined || second !== undefined) return false
      if (!(yield* this.#reads(field.type, written.type, depth))) return false
    }
    return true
  }

  *explain(reader: AvroType, writer: AvroType, path: string, depth: number): Steps<void> {
    this.#findings.spend(depth)
    if (areSamePrimitive(reader, writer)) return
    const explained = this.#explained.getOrInsertComputed(reader, () => new Set())
    if (explained.has(writer)) return
    explained.add(writer)
    if (writer.kind === 'union') {
      for (const branch of writer.branches) yield* this.explain(reader, branch, path, depth + 1)
    } else if (reader.kind === 'union') {
      yield* this.#explainUnion(reader, writer, path, depth + 1)
    } else if (corresponds(reader, writer)) {
      yield* this.#explainContent(reader, writer, path, depth + 1)
    } else if (isNamed(reader) && isNamed(writer) && reader.kind === writer.kind) {
      this.#findings.incompatible({
        rule: 'NAME_MISMATCH',
        path,
        message: `The ${reader.kind} is named ${writer.fullName} in the writer and ${reader.fullName} in the reader.`,
        remedy: `Keep the name, or add "aliases": ["${writer.namespace === '' && reader.namespace !== '' ? '.' : ''}${writer.fullName}"] to the reader's ${reader.kind}.`,
      })
    } else {
      const accepted = [describeType(writer), ...(PROMOTIONS[writer.kind] ?? [])].join(', ')
      this.#findings.incompatible({
        rule: 'TYPE_MISMATCH',
        path,
        message: `The reader's ${describeType(reader)} cannot read the writer's ${describeType(writer)}.`,
        remedy: `Give the reader a type that can (${accepted}, or a union with ${branchName(writer)}), or add a new field for the new type.`,
      })
    }
  }

  *#explainUnion(reader: UnionType, writer: AvroType, path: string, depth: number): Steps<void> {
    this.#findings.spend(depth, reader.branches.length)
    const candidates: AvroType[] = []
    for (const branch of reader.branches) {
      if (corresponds(branch, writer)) candidates.push(branch)
      if (isPauseDue()) yield
    }
    // The verdicts only choose among several candidates.
    const verdicts = candidates.length > 1 ? yield* walkAll(candidates, (each) => this.#reads(each, writer, depth)) : []
    const readable = candidates.filter((_, index) => verdicts[index])
    const choices = readable.length > 0 ? readable : candidates
    const branch = choices.find((each) => branchName(each) === branchName(writer)) ?? choices[0]
    if (branch !== undefined) return yield* this.explain(branch, writer, path, depth)
    this.#findings.incompatible({
      rule: 'MISSING_UNION_BRANCH',
      path,
      message: `The reader's ${describeType(reader)} has no branch for the writer's ${describeType(writer)}.`,
      remedy: `Include ${branchName(writer)} in the reader's union.`,
    })
  }

  *#explainContent(reader: AvroType, writer: AvroType, path: string, depth: number): Steps<void> {
    const change = silentChange(reader, writer, path)
    if (change !== null && changesMeaning(change)) this.#findings.incompatible(change)
    else if (change !== null) this.#findings.warn(change)
    if ('element' in reader && 'element' in writer) {
      yield* this.explain(reader.element, writer.element, `${path}${reader.kind === 'array' ? '[]' : '{}'}`, depth)
    } else if (reader.kind === 'record' && writer.kind === 'record') {
      yield* this.#explainFields(reader, writer, path, depth)
    } else if (reader.kind === 'enum' && writer.kind === 'enum') {
      this.#findings.spend(depth, writer.symbols.length)
      this.#explainSymbols(reader, writer, path)
    } else if (reader.kind === 'fixed' && writer.kind === 'fixed' && reader.size !== writer.size) {
      this.#findings.incompatible({
        rule: 'FIXED_SIZE_MISMATCH',
        path,
        message: `The size of ${reader.fullName} is ${writer.size} in the writer and ${reader.size} in the reader.`,
        remedy: 'Keep the size, and add a new field for the new size.',
      })
    }
  }

  #explainSymbols(reader: EnumType, writer: EnumType, path: string): void {
    const missing = missingSymbols(reader, writer)
    if (missing.length === 0) return
    const message = `The reader's enum ${reader.fullName} lacks the writer's symbols ${missing.slice(0, 20).join(', ')}`
    if (reader.default === undefined) {
      const remedy = 'Keep the symbols, or give the reader\'s enum a "default" symbol.'
      this.#findings.incompatible({ rule: 'MISSING_ENUM_SYMBOLS', path, message: `${message}.`, remedy })
    } else {
      this.#findings.warn({
        rule: 'ENUM_SYMBOLS_READ_AS_DEFAULT',
        path,
        message: `${message}, so they are read as ${reader.default}.`,
        remedy: 'Keep the symbols if readers must distinguish them.',
      })
    }
  }

  *#explainFields(reader: RecordType, writer: RecordType, recordPath: string, depth: number): Steps<void> {
    for (const [index, field] of reader.fields.entries()) {
      this.#findings.spend(depth, 1 + field.aliases.length)
      if (isPauseDue()) yield
      const path = `${recordPath}.${field.name}`
      const [written, second] = writerFieldsOf(field, writer)
      if (written !== undefined && second !== undefined) {
        this.#findings.incompatible({
          rule: 'AMBIGUOUS_FIELD_ALIAS',
          path,
          message: `The name and aliases of the reader's field match both ${written.name} and ${second.name} in the writer.`,
          remedy: `Remove the alias ${second.name}.`,
        })
      } else if (written !== undefined) {
        yield* this.explain(field.type, written.type, path, depth)
      } else if (field.default === undefined) {
        const isNullable = field.type.kind === 'union' && field.type.branches.some(({ kind }) => kind === 'null')
        this.#findings.incompatible({
          rule: 'READER_FIELD_MISSING_DEFAULT_VALUE',
          path,
          message: `The reader's field ${field.name} has no default, and the writer does not have the field.`,
          remedy: `Add ${isNullable ? '"default": null' : 'a "default"'} to the field. If it was renamed, list the old name in its "aliases".`,
        })
      } else {
        const warning = probableRename(reader, writer, index, path)
        if (warning !== null) this.#findings.warn(warning)
      }
    }
  }
}
