/** Reads properties files and detects mistakes that Java silently accepts. */
import { parseProperties, readFailureOf, readPropertiesText, swallowedLinesOf } from '@kavka/kernel'
import { UsageError } from '../usage-error.ts'

/**
 * Reads a file that must contain settings. An empty file usually comes from a failed copy, and a node with such a file
 * would start a separate cluster.
 */
export function readSettingsFile(path: string): ReadonlyMap<string, string> {
  const properties = readPropertiesFile(path)
  if (properties.size === 0) throw new UsageError(`kavka: ${path} contains no settings`)
  return properties
}

export function readPropertiesFile(path: string): ReadonlyMap<string, string> {
  const text = textOf(path)
  const [mistake] = swallowedLinesOf(text)
  if (mistake !== undefined) {
    const { line, key, swallowed } = mistake
    throw new UsageError(
      `kavka: ${path}: the backslash at the end of line ${line} makes the next line, '${swallowed}', part of ${key}; remove it (a path needs no trailing backslash)`,
    )
  }
  return parseProperties(text)
}

function textOf(path: string): string {
  try {
    return readPropertiesText(path)
  } catch (error) {
    throw new UsageError(`kavka: cannot read ${path}: ${readFailureOf(error)}`)
  }
}
