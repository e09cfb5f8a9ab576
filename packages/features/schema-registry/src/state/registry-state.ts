/** The registry's contents. They change only by replaying the records of `_schemas`. */
import { settingBytes, textBytes, versionBytes } from './memory-use.ts'
import { idInUnreadable, keyText, readRecord, valueText } from './records.ts'
import type { Change, Config, Mode, RecordText, VersionValue } from './records.ts'
import { guidOf, identityOf } from './schema-content.ts'
import { contextOf, DEFAULT_CONTEXT, qualified } from './subject-name.ts'

export interface LoggedRecord extends RecordText {
  readonly offset: number
  readonly timestampMs: number
  /** Whether this cluster's built-in registry wrote the record. */
  readonly isOwn: boolean
}

export interface StoredVersion extends VersionValue {
  readonly guid: string
  readonly identity: string
  readonly timestampMs: number
  /** Whether the text may be in another registry's canonical form. */
  readonly isForeign: boolean
  deleted: boolean
}

const NONE: readonly StoredVersion[] = []

/** Lists of versions by key, in the order of the log. */
class VersionIndex {
  readonly #lists = new Map<string, StoredVersion[]>()

  get(key: string): readonly StoredVersion[] {
    return this.#lists.get(key) ?? NONE
  }

  keys(): Iterable<string> {
    return this.#lists.keys()
  }

  add(key: string, version: StoredVersion, indexIn = (list: readonly StoredVersion[]): number => list.length): void {
    const list = this.#lists.get(key)
    if (list === undefined) this.#lists.set(key, [version])
    else list.splice(indexIn(list), 0, version)
  }

  remove(key: string, version: StoredVersion): void {
    const rest = this.get(key).filter((other) => other !== version)
    if (rest.length === 0) this.#lists.delete(key)
    else this.#lists.set(key, rest)
  }
}

export class RegistryState {
  readonly configs = new Map<string, Config>()
  readonly modes = new Map<string, Mode>()
  /** The contexts that have a CONTEXT record. */
  readonly declaredContexts = new Set<string>()
  readonly #bySubject = new VersionIndex()
  readonly #byId = new VersionIndex()
  readonly #byGuid = new VersionIndex()
  readonly #byIdentity = new VersionIndex()
  readonly #byReference = new VersionIndex()
  readonly #highestIds = new Map<string, number>()
  readonly #recordedHighestIds = new Map<string, number>()
  /** Other writers' spellings of each key. Compaction compares bytes, so a deletion must name every spelling. */
  readonly #spellings = new Map<string, Set<string>>()
  /** The versions that CLEAR_SUBJECT dropped, whose records are still in the log. */
  readonly #cleared = new Map<string, Set<number>>()
  #highestSeq = -1
  /** How far the offset of the last Redpanda record was above its `seq`. */
  #seqShift = 0
  #bytes = 0

  /** The estimated heap usage. */
  get bytes(): number {
    return this.#bytes
  }

  /** The heap memory that a change would add. It is negative for a setting that shrinks. */
  growthOf(change: Change): number {
    if (change.type === 'CONFIG' || change.type === 'MODE') {
      const old = (change.type === 'CONFIG' ? this.configs : this.modes).get(change.subject)
      return settingBytes(change.subject, change.value) - settingBytes(change.subject, old)
    }
    if (change.type !== 'SCHEMA' || change.value === null) return 0
    const isNew = this.version(change.subject, change.version) === undefined
    return isNew ? this.#bytesOf(change.value, identityOf(change.value)) : 0
  }

  /** Includes soft-deleted subjects. */
  subjects(): string[] {
    return [...this.#bySubject.keys()].sort()
  }

  contexts(): string[] {
    return [...new Set([DEFAULT_CONTEXT, ...this.declaredContexts, ...this.subjects().map(contextOf)])].sort()
  }

  /** In ascending order, including soft-deleted versions. */
  versions(subject: string): readonly StoredVersion[] {
    return this.#bySubject.get(subject)
  }

  liveVersions(subject: string): readonly StoredVersion[] {
    return this.versions(subject).filter(({ deleted }) => !deleted)
  }

  version(subject: string, version: number): StoredVersion | undefined {
    return this.versions(subject).findLast((stored) => stored.version === version)
  }

  /** The first entry defines the ID. */
  withId(context: string, id: number): readonly StoredVersion[] {
    return this.#byId.get(`${id}${context}`)
  }

  withGuid(guid: string): readonly StoredVersion[] {
    return this.#byGuid.get(guid)
  }

  withIdentity(identity: string): readonly StoredVersion[] {
    return this.#byIdentity.get(identity)
  }

  referrersOf({ subject, version }: VersionValue): readonly StoredVersion[] {
    return this.#byReference.get(`${version} ${subject}`)
  }

  /** Whether another registry gave this version an ID that already stood for a different schema. */
  isShadowed({ subject, id, identity }: StoredVersion): boolean {
    return this.withId(contextOf(subject), id)[0]?.identity !== identity
  }

  /** Includes the IDs of hard-deleted schemas. */
  highestId(context: string): number {
    return this.#highestIds.get(context) ?? 0
  }

  highestIdOfAllContexts(): number {
    return this.#highestIds.values().reduce((highest, id) => Math.max(highest, id), 0)
  }

  clearedVersions(subject: string): Iterable<number> {
    return this.#cleared.get(subject) ?? []
  }

  /** The records that make the changes, and that keep every highest ID safe from compaction. */
  recordsOf(changes: readonly Change[]): RecordText[] {
    const removesSchemas = changes.some(({ type, value }) => type === 'SCHEMA' && value === null)
    const marks = [...this.#highestIds]
      .filter(([context, id]) => id > (this.#recordedHighestIds.get(context) ?? 0))
      .filter(([context, id]) => removesSchemas || this.withId(context, id).length === 0)
      .map(([context, value]): Change => ({ type: 'HIGHEST_ID', context, value }))
    return [...marks, ...changes].flatMap((change) => {
      const key = keyText(change)
      const value = valueText(change)
      const others = value === null ? (this.#spellings.get(key) ?? []) : []
      return [...others, key].map((spelling) => ({ key: spelling, value }))
    })
  }

  /** Returns the reason if the record is skipped, is doubtful or conflicts with an earlier one. */
  apply(record: LoggedRecord): string | null {
    const read = readRecord(record)
    if (!read.ok) {
      const named = idInUnreadable(record)
      if (named !== null) this.#raiseHighestId(contextOf(named.subject), named.id)
      return `it is unreadable and was skipped (${read.error})`
    }
    const { change, seq } = read.value
    if (change === null) return null
    this.#noteSpelling(change, record.key)
    if (seq === undefined || change.value === null) return this.#applyChange(change, record)
    // Redpanda ignores a record whose `seq` is not its offset, because the writer lost a race. A copy of the topic can
    // have other offsets, but there the loser still repeats the `seq` of the winner, until compaction removes that.
    if (seq <= this.#highestSeq) return null
    const mayHaveLost = record.offset - seq > this.#seqShift
    this.#highestSeq = seq
    this.#seqShift = Math.max(0, record.offset - seq)
    const doubt = `it was applied, but Redpanda may have ignored it, because its seq is not its offset (${record.key})`
    return this.#applyChange(change, record) ?? (mayHaveLost ? doubt : null)
  }

  #applyChange(change: Change, record: LoggedRecord): string | null {
    switch (change.type) {
      case 'SCHEMA':
        this.#cleared.get(change.subject)?.delete(change.version)
        return this.#replace(this.version(change.subject, change.version), change.value, record)
      case 'CONFIG':
        this.#bytes += this.growthOf(change)
        setOrDelete(this.configs, change.subject, change.value)
        break
      case 'MODE':
        this.#bytes += this.growthOf(change)
        setOrDelete(this.modes, change.subject, change.value)
        break
      case 'DELETE_SUBJECT':
        for (const stored of this.versions(change.subject)) stored.deleted ||= stored.version <= (change.value ?? 0)
        break
      case 'CLEAR_SUBJECT':
        if (change.value !== null) this.#clear(change.subject)
        break
      case 'CONTEXT':
        if (change.value === null) this.declaredContexts.delete(change.context)
        else this.declaredContexts.add(change.context)
        break
      case 'HIGHEST_ID':
        this.#recordedHighestIds.set(change.context, change.value)
        this.#raiseHighestId(change.context, change.value)
    }
    return null
  }

  #replace(old: StoredVersion | undefined, value: VersionValue | null, record: LoggedRecord): string | null {
    const identity = value && identityOf(value)
    if (old !== undefined && old.identity === identity && old.id === value!.id) {
      old.deleted = value!.deleted
      return null
    }
    if (old !== undefined) this.#remove(old)
    if (value === null) return null
    const { timestampMs, isOwn } = record
    // Versions with the same schema share one copy of the text.
    const { schema } = this.withIdentity(identity!)[0] ?? value
    const stored = { ...value, schema, identity: identity!, guid: guidOf(value), timestampMs, isForeign: !isOwn }
    this.#bytes += this.#bytesOf(stored, stored.identity)
    this.#bySubject.add(
      stored.subject,
      stored,
      (list) => list.findLastIndex(({ version }) => version < stored.version) + 1,
    )
    for (const [index, key] of this.#keysOf(stored)) index.add(key, stored)
    this.#raiseHighestId(contextOf(stored.subject), stored.id)
    if (!this.isShadowed(stored)) return null
    const owner = this.withId(contextOf(stored.subject), stored.id)[0]!
    return `ID ${stored.id} already belongs to a different schema, which keeps it (${nameOf(owner)} instead of ${nameOf(stored)})`
  }

  #remove(stored: StoredVersion): void {
    this.#bySubject.remove(stored.subject, stored)
    for (const [index, key] of this.#keysOf(stored)) index.remove(key, stored)
    this.#bytes -= this.#bytesOf(stored, stored.identity)
  }

  /** For a version that is not in the indexes. */
  #bytesOf(value: VersionValue, identity: string): number {
    return versionBytes(value) + (this.withIdentity(identity).length === 0 ? textBytes(value.schema) : 0)
  }

  #clear(cleared: string): void {
    for (const subject of cleared === '' ? this.subjects() : [cleared]) {
      for (const stored of this.versions(subject).filter(({ deleted }) => deleted)) {
        this.#remove(stored)
        this.#cleared.getOrInsertComputed(subject, () => new Set()).add(stored.version)
      }
    }
  }

  #keysOf({ subject, id, guid, identity, references }: StoredVersion): (readonly [VersionIndex, string])[] {
    const context = contextOf(subject)
    return [
      [this.#byId, `${id}${context}`],
      [this.#byGuid, guid],
      [this.#byIdentity, identity],
      ...references.map((to) => [this.#byReference, `${to.version} ${qualified(to.subject, context)}`] as const),
    ]
  }

  #noteSpelling(change: Change, spelling: string): void {
    const key = keyText(change)
    if (key === spelling) return
    const spellings = this.#spellings.get(key) ?? new Set<string>()
    if (change.value === null) spellings.delete(spelling)
    else spellings.add(spelling)
    setOrDelete(this.#spellings, key, spellings.size === 0 ? null : spellings)
  }

  #raiseHighestId(context: string, id: number): void {
    if (id > this.highestId(context)) this.#highestIds.set(context, id)
  }
}

function nameOf({ subject, version }: VersionValue): string {
  return `${subject} version ${version}`
}

function setOrDelete<Value>(map: Map<string, Value>, key: string, value: Value | null): void {
  if (value === null) map.delete(key)
  else map.set(key, value)
}
