/** Reads a schema file as people save it, and finds the other schemas that it needs. */
import { extname } from 'node:path'
import { decodeText, withoutJavaComments } from '@kavka/kernel'
import { protobufImports, type SchemaType } from '@kavka/schemas'
import type { SchemaBody } from './registry-client.ts'

type JsonObject = Readonly<Record<string, unknown>>

const AVRO_PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string']
const AVRO_NAMED_TYPES = ['record', 'error', 'enum', 'fixed']
/** The values of these JSON Schema keywords are data, in which `$ref` has no meaning. */
const DATA_KEYWORDS = ['const', 'default', 'enum', 'examples']
/** The values of these map names, which may equal a keyword, to schemas. */
const MAP_KEYWORDS = ['properties', 'patternProperties', 'definitions', '$defs']
const DEPTH_MAX = 256

/** Also accepts a saved response of the registry. Throws a `TextEncodingError`. */
export function schemaIn(
  bytes: Buffer,
  file: string,
  type?: SchemaType,
): SchemaBody & { readonly schemaType: SchemaType } {
  const text = decodeText(bytes, file === '-' ? 'standard input' : file, withoutJavaComments)
  const json = jsonOf(text)
  if (isObject(json) && typeof json['schema'] === 'string' && json['type'] === undefined) {
    const { schema, schemaType = type ?? 'AVRO', references = [], metadata, ruleSet } = json as unknown as SchemaBody
    return { schema, schemaType, references, metadata, ruleSet }
  }
  return { schema: text, schemaType: type ?? typeOf(file, text, json) }
}

function typeOf(file: string, text: string, json: unknown): SchemaType {
  const extension = extname(file).toLowerCase()
  if (extension === '.avsc') return 'AVRO'
  if (extension === '.proto' || (extension !== '.json' && !/^\s*[[{"]/.test(text))) return 'PROTOBUF'
  if (!isObject(json)) return typeof json === 'boolean' ? 'JSON' : 'AVRO'
  const isAvro = [...AVRO_NAMED_TYPES, 'map', 'int', 'long', 'float', 'double', 'bytes'].includes(
    json['type'] as string,
  )
  return isAvro ? 'AVRO' : 'JSON'
}

/** Undefined if the text is not JSON. Avro's parser accepts comments. */
function jsonOf(text: string): unknown {
  try {
    return JSON.parse(withoutJavaComments(text))
  } catch {
    return undefined
  }
}

function isObject(json: unknown): json is JsonObject {
  return typeof json === 'object' && json !== null && !Array.isArray(json)
}

/** Import paths, Avro full names or `$ref` targets. Empty for invalid text, whose parser reports the error. */
export function neededNames(type: SchemaType, text: string): string[] {
  if (type === 'AVRO') return avroNames(text).needed
  if (type === 'JSON') return jsonTargets(jsonOf(text))
  const imports = protobufImports(text)
  return imports.ok ? imports.value : []
}

export function avroNames(text: string): { readonly defined: string[]; readonly needed: string[] } {
  const [defined, used] = [new Set<string>(), new Set<string>()]
  const fullName = (name: string, namespace: unknown): string =>
    name.includes('.') || !namespace ? name : `${namespace}.${name}`
  const visit = (json: unknown, namespace: string, depth: number): void => {
    if (depth > DEPTH_MAX) return
    if (typeof json === 'string' && !AVRO_PRIMITIVES.includes(json)) used.add(fullName(json, namespace))
    if (Array.isArray(json)) for (const branch of json) visit(branch, namespace, depth + 1)
    if (!isObject(json)) return
    const { type, fields } = json
    if (!AVRO_NAMED_TYPES.includes(type as string)) {
      return visit(type === 'array' ? json['items'] : type === 'map' ? json['values'] : type, namespace, depth + 1)
    }
    const name = fullName(String(json['name']), json['namespace'] ?? namespace)
    defined.add(name)
    const inner = name.slice(0, Math.max(0, name.lastIndexOf('.')))
    if (Array.isArray(fields)) for (const field of fields) if (isObject(field)) visit(field['type'], inner, depth + 1)
  }
  visit(jsonOf(text), '', 0)
  return { defined: [...defined], needed: [...used.difference(defined)] }
}

function jsonTargets(root: unknown): string[] {
  const [targets, ids] = [new Set<string>(), new Set([''])]
  const visit = (json: unknown, isSchema: boolean, depth: number): void => {
    if (typeof json !== 'object' || json === null || depth > DEPTH_MAX) return
    for (const [key, value] of Object.entries(json)) {
      if (isSchema && typeof value === 'string' && (key === '$ref' || key === '$id')) {
        ;(key === '$ref' ? targets : ids).add(value.split('#')[0]!)
      }
      if (!isSchema || !DATA_KEYWORDS.includes(key)) visit(value, !isSchema || !MAP_KEYWORDS.includes(key), depth + 1)
    }
  }
  visit(root, true, 0)
  return [...targets.difference(ids)]
}
