import { readPropertiesFile } from '@kavka/client'

/** Parses `key=value` arguments, as for `--command-property`. A key without `=` gets an empty value. */
export function keyValues(texts: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    texts.map((text) => {
      const at = text.indexOf('=')
      return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + 1)]
    }),
  )
}

/** Reads the properties file of an option, if it was given. */
export function propertiesIn(file: string | undefined): Readonly<Record<string, string>> {
  return file === undefined ? {} : (readPropertiesFile(file) as Readonly<Record<string, string>>)
}
