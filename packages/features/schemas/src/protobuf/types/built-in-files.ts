/** The files that a schema can import without a reference. Each is parsed on first use. */
import { assert } from '@kavka/kernel'
import { complete } from '../../steps.ts'
import { parseFile } from '../syntax/parse-file.ts'
import { BUILT_IN_SOURCES } from './built-in-sources.ts'
import { linkFile } from './link-file.ts'
import type { LinkedFile, MessageType } from './linked-types.ts'

const linked = new Map<string, LinkedFile>()

export function isBuiltInImport(path: string): boolean {
  return Object.hasOwn(BUILT_IN_SOURCES, path)
}

export function builtInFile(path: string): LinkedFile | undefined {
  if (!isBuiltInImport(path)) return undefined
  return linked.getOrInsertComputed(path, () =>
    complete(linkFile(complete(parseFile(BUILT_IN_SOURCES[path] ?? '')), builtInFile)),
  )
}

/** A message of descriptor.proto, such as `FileDescriptorProto`. */
export function descriptorType(name: string): MessageType {
  const type = builtInFile('google/protobuf/descriptor.proto')?.own.types.get(`google.protobuf.${name}`)
  assert(type?.sort === 'message', 'descriptor.proto lacks a message', { name })
  return type
}
