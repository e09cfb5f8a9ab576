/** Replay, snapshot and encoding for the records of all `imageParts`. */
import { assertPresent } from '@kavka/kernel'
import { decodeBody, DecodeError, encodeMetadataRecord, readMetadataRecordHead } from '@kavka/protocol'
import type { RecordKind } from './image-part.ts'
import { imageParts } from './image-parts.ts'
import type { PartImages, PartName, PartRecord } from './image-parts.ts'

interface DeclaredKind {
  readonly part: PartName
  readonly kind: string
  readonly record: RecordKind<unknown, unknown>
}

const names = Object.keys(imageParts) as PartName[]
const declared: readonly DeclaredKind[] = names.flatMap((part) => {
  return Object.entries(imageParts[part].records).map(([kind, record]) => ({
    part,
    kind,
    record: record as RecordKind<unknown, unknown>,
  }))
})
const byKind: ReadonlyMap<string, DeclaredKind> = new Map(declared.map((one) => [one.kind, one]))
const byType: ReadonlyMap<number, DeclaredKind> = new Map(declared.map((one) => [one.record.codec.apiKey, one]))

export const emptyParts = Object.fromEntries(
  names.map((name) => [name, imageParts[name].empty]),
) as unknown as PartImages

/** Replays the records of all parts; a part that no record touches stays the same object. */
export class PartsDelta {
  readonly #base: PartImages
  #changed: Partial<Record<PartName, unknown>> | null = null

  constructor(base: PartImages) {
    this.#base = base
  }

  replay(record: PartRecord): void {
    const { part, record: declaration } = kindOf(record)
    this.#changed ??= {}
    this.#changed[part] = declaration.replay(this.#changed[part] ?? this.#base[part], record)
  }

  finish(): PartImages {
    const images = Object.fromEntries(names.map((name) => [name, this.#changed?.[name] ?? this.#base[name]]))
    return images as unknown as PartImages
  }
}

/** Returns the snapshot records of all parts. */
export function* partRecords(images: PartImages): Generator<PartRecord> {
  for (const name of names) yield* snapshotOf(images, name)
}

export function isEmptyPart(images: PartImages, name: PartName): boolean {
  return snapshotOf(images, name)[Symbol.iterator]().next().done === true
}

function snapshotOf(images: PartImages, name: PartName): Iterable<PartRecord> {
  const part = imageParts[name] as { snapshot(state: unknown): Iterable<PartRecord> }
  return part.snapshot(images[name])
}

/** Encodes the record in the format of Kafka's metadata log. */
export function encodePartRecord(record: PartRecord): Buffer {
  const { codec } = kindOf(record).record
  return encodeMetadataRecord(codec, record as never, codec.versions[1])
}

/** Throws DecodeError if the record is malformed or unknown to this version. */
export function decodePartRecord(bytes: Buffer): PartRecord {
  const { type, version, body } = readMetadataRecordHead(bytes)
  const declaration = byType.get(type)
  if (declaration === undefined) throw new DecodeError(`type ${type}`, { message: 'metadata record', offset: 0 })
  const message = decodeBody(declaration.record.codec, body, version) as object
  return { kind: declaration.kind, ...message } as PartRecord
}

export function isPartRecord(record: { readonly kind: string }): record is PartRecord {
  return byKind.has(record.kind)
}

export function partOf(record: PartRecord): PartName {
  return kindOf(record).part
}

function kindOf({ kind }: PartRecord): DeclaredKind {
  return assertPresent(byKind.get(kind), 'every kind of record is declared')
}
