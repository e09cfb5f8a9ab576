/** The limits that every `ObjectStore` enforces, so that code tested against one store works with all. */

/** One request uploads an object of this size, so no store needs multipart uploads. */
export const OBJECT_BYTES_MAX = 64 * 2 ** 20

/**
 * A key consists of names separated by slashes. A name has letters, digits and `-_.`, because stores disagree on how
 * other characters are signed. It does not start with a dot and fits into a file name.
 */
export function isObjectKey(key: string): boolean {
  return key.length <= 768 && key.split('/').every((name) => /^[\w-][\w.-]{0,254}$/.test(name))
}

/** Returns why a store must reject a call for these keys, or a write of these parts. */
export function problemOfObjects(keys: readonly string[], parts: readonly Uint8Array[] = []): string | undefined {
  const invalid = keys.find((key) => !isObjectKey(key))
  if (invalid !== undefined) return `${JSON.stringify(invalid)} is not a valid object key`
  const size = parts.reduce((sum, part) => sum + part.length, 0)
  return size > OBJECT_BYTES_MAX ? `${size} bytes exceed the object size limit of ${OBJECT_BYTES_MAX}` : undefined
}
