/** Protobuf behind the `Schema` interface. A schema arrives as .proto text or as a base64 FileDescriptorProto. */
import { assert, type Result } from '@kavka/kernel'
import { attempt, excerpt, reject, unsupported } from '../rejection.ts'
import { type CodecOptions, type Compatibility, type ParseOptions, type ResolvedReference, Schema } from '../schema.ts'
import { complete, type Steps } from '../steps.ts'
import type { TagTargets } from '../tags.ts'
import { readContext, readMessage } from './codec/binary-reader.ts'
import { decodeInOrder } from './codec/compiled-decoder.ts'
import { encodeFromJson } from './codec/json-reader.ts'
import { decodeToJson } from './codec/json-writer.ts'
import { checkProtobufReads } from './compatibility.ts'
import { fromDescriptor } from './descriptor/from-descriptor.ts'
import { toDescriptor } from './descriptor/to-descriptor.ts'
import { groupOfPlaceholder, indexLayout } from './message-indexes.ts'
import { normalize } from './normalize.ts'
import { protobufTagTargets } from './protobuf-tags.ts'
import { parseFile } from './syntax/parse-file.ts'
import { printFile } from './syntax/print-file.ts'
import type { FileNode } from './syntax/syntax-tree.ts'
import { builtInFile, isBuiltInImport } from './types/built-in-files.ts'
import { type FindImport, linkFile } from './types/link-file.ts'
import type { LinkedFile, MessageType } from './types/linked-types.ts'

export function* readProtobuf(
  text: string,
  references: readonly ResolvedReference[],
  { isStored = false, senderNormalizes = false }: ParseOptions = {},
): Steps<Schema> {
  const files = referencedFiles(references)
  const findImport: FindImport = (path) => files.get(path) ?? builtInFile(path)
  const trimmed = text.trim()
  const isDescriptor = isBase64(trimmed)
  const node = isDescriptor
    ? yield* describedFile(Buffer.from(trimmed, 'base64'), findImport)
    : yield* parseFile(text, isStored)
  let file = yield* linkFile(node, findImport, isStored)
  if (senderNormalizes && !isDescriptor) {
    const folded = yield* normalize(file, false)
    if (!(yield* haveSameIndexes(folded, node))) file = yield* linkFile(folded, findImport, isStored)
  }
  // A file without statements prints as nothing, which would not parse again.
  return new ProtobufSchema(file, references, (yield* printFile(file.node)) || unsupported('The schema is empty'))
}

/** The imports of a .proto file that need a reference. */
export function protobufImports(text: string): Result<string[], string> {
  return attempt(() =>
    complete(parseFile(text))
      .imports.map(({ path }) => path)
      .filter((path) => !isBuiltInImport(path)),
  )
}

/** The index path of each message that a Protobuf schema defines, by full name. */
export function protobufMessages(schema: Schema): Map<string, number[]> {
  const paths = new Map<string, number[]>()
  const visit = (messages: readonly MessageType[], outer: readonly number[]): void => {
    for (const [index, { fullName, isMapEntry, nested }] of messages.entries()) {
      if (!isMapEntry && groupOfPlaceholder(fullName) === null) paths.set(fullName, [...outer, index])
      visit(nested, [...outer, index])
    }
  }
  if (schema instanceof ProtobufSchema) visit(schema.file.messages, [])
  return paths
}

/** Every .proto statement contains a character that base64 lacks. */
function isBase64(text: string): boolean {
  return /^[A-Za-z\d+/]+={0,2}$/.test(text) && text.length % 4 === 0 && !text.startsWith('//')
}

function* describedFile(bytes: Uint8Array, findImport: FindImport): Steps<FileNode> {
  const plain = yield* fromDescriptor(bytes, new Map())
  // Custom options can be read only after the extensions are linked, and the file itself can define them.
  const { extensionsOf } = yield* linkFile(plain, findImport, true)
  const node = extensionsOf.size === 0 ? plain : yield* fromDescriptor(bytes, extensionsOf)
  // A descriptor can hold names that are invalid in the text, which the registry stores and parses again.
  yield* parseFile(yield* printFile(node))
  return node
}

/** Direct references take precedence over indirect ones. */
function referencedFiles(direct: readonly ResolvedReference[]): Map<string, LinkedFile> {
  const files = new Map<string, LinkedFile>()
  const lists = new Set([direct])
  for (const references of lists) {
    for (const { name, schema } of references) {
      assert(schema instanceof ProtobufSchema, 'a Protobuf schema references only Protobuf schemas')
      files.getOrInsert(name, schema.file)
      lists.add(schema.references)
    }
  }
  return files
}

function* haveSameIndexes(one: FileNode, other: FileNode): Steps<boolean> {
  return (yield* indexLayout(one)) === (yield* indexLayout(other))
}

class ProtobufSchema extends Schema {
  readonly type = 'PROTOBUF'
  readonly file: LinkedFile
  #serialized: string | null = null
  #firstMessage: MessageType | undefined

  constructor(file: LinkedFile, references: readonly ResolvedReference[], canonicalText: string) {
    super(references, canonicalText)
    this.file = file
  }

  *normalizedTextInSteps(): Steps<string> {
    return (yield* printFile(yield* this.#normalized())) || this.canonicalText
  }

  override *formerText(isNormalized: boolean): Steps<string> {
    return yield* printFile(isNormalized ? yield* this.#normalized() : this.file.node, true)
  }

  /** A serializer sends a descriptor with qualified names, which must find the .proto file that a build registered. */
  *equivalenceText(): Steps<string> {
    return (yield* printFile(yield* normalize(this.file, false))) + (yield* indexLayout(this.file.node))
  }

  *#normalized(): Steps<FileNode> {
    const folded = yield* normalize(this.file, false)
    if (yield* haveSameIndexes(folded, this.file.node)) return folded
    const kept = yield* normalize(this.file, true)
    // Merging `extend` blocks can still reorder their groups.
    return (yield* haveSameIndexes(kept, this.file.node)) ? kept : this.file.node
  }

  *formattedTextInSteps(format: string): Steps<string> {
    if (format.toLowerCase() !== 'serialized') return this.canonicalText
    return (this.#serialized ??= (yield* toDescriptor(this.file)).toString('base64'))
  }

  recordName(messageIndexes?: readonly number[]): string | null {
    return this.#find(messageIndexes)?.fullName ?? null
  }

  topLevelFields(): string[] {
    return this.file.node.messages.flatMap(({ fields }) => fields.map(({ name }) => name))
  }

  protected tagTargets(): Steps<TagTargets> {
    return protobufTagTargets(this.canonicalText)
  }

  checkReadsInSteps(writer: Schema): Steps<Compatibility> {
    assert(writer instanceof ProtobufSchema, 'the writer is a Protobuf schema')
    return checkProtobufReads(this.file, writer.file)
  }

  validate(payload: Uint8Array, options?: CodecOptions): string | null {
    const result = attempt(() => {
      const type = this.#message(options)
      readMessage(type, payload, readContext(type, this.file.extensionsOf, 'validate'))
    })
    return result.ok ? null : result.error
  }

  decode(payload: Uint8Array, options?: CodecOptions): Result<string, string> {
    return attempt(() => {
      const type = this.#message(options)
      return decodeInOrder(this.file, type, payload) ?? decodeToJson(this.file, type, payload)
    })
  }

  encode(json: string, options?: CodecOptions): Result<Buffer, string> {
    return attempt(() => encodeFromJson(this.file, this.#message(options), json, options?.prefix))
  }

  #find(indexes: readonly number[] = [0]): MessageType | undefined {
    let type: MessageType | undefined
    for (const index of indexes) {
      const siblings: readonly MessageType[] = type?.nested ?? this.file.messages
      type = siblings[index]
      const group = type && groupOfPlaceholder(type.fullName)
      if (group) type = siblings.find(({ fullName }) => fullName === group) ?? type
      if (type?.isMapEntry) {
        // Some serializers count map entries although their text does not. With one other message, the intent is clear.
        const others = siblings.filter(({ isMapEntry }) => !isMapEntry)
        type = others.length === 1 ? others[0] : undefined
      }
      if (type === undefined) return undefined
    }
    return type
  }

  #message({ messageIndexes = [0] }: CodecOptions = {}): MessageType {
    const isFirst = messageIndexes.length === 1 && messageIndexes[0] === 0
    const type = isFirst ? (this.#firstMessage ??= this.#find()) : this.#find(messageIndexes)
    return type ?? reject(`The schema has no message with the indexes [${excerpt(messageIndexes.join(', '))}]`)
  }
}
