/** Estimates of the heap memory of the registry's contents, and the limits that follow from the node's heap. */
import type { Config, Mode, VersionValue } from './records.ts'

/** The objects and index entries of a version, and of a config or mode. */
const VERSION_BYTES = 1_200
const SETTING_BYTES = 200
/** Metadata, rules and references are kept as small objects, which take more memory than their JSON. */
const BYTES_PER_JSON_CHARACTER = 3

/** A topic from a larger node loads up to this size. Beyond it, the registry fails, so that the broker survives. */
export function loadableBytesMax(heapBytes: number): number {
  return heapBytes * 0.6
}

/** Without the text, which versions with the same schema share. */
export function versionBytes({ subject, references, metadata, ruleSet }: VersionValue): number {
  return VERSION_BYTES + jsonBytes([subject, references, metadata, ruleSet])
}

/** V8 needs two bytes per character unless the text is Latin-1. */
export function textBytes(schema: string): number {
  return /[^\0-\xff]/.test(schema) ? 2 * schema.length : schema.length
}

export function settingBytes(subject: string, value: Config | Mode | null | undefined): number {
  return value == null ? 0 : SETTING_BYTES + jsonBytes([subject, value])
}

export function mebibytes(bytes: number): string {
  return `${Math.round(bytes / 2 ** 20)} MiB`
}

function jsonBytes(value: unknown): number {
  return BYTES_PER_JSON_CHARACTER * JSON.stringify(value).length
}
