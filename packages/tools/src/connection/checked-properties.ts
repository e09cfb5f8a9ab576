import { checkedCredentials, misspellingWarnings } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import { log } from '../log-line.ts'
import type { Terminal } from '../tool.ts'

/** A tool can open several clients with the same properties. */
const printed = new WeakMap<Terminal, Set<string>>()

/** Warns once about each probable misspelling. Throws ClientConfigError for a credential that would not be used. */
export function checkedProperties(given: ClientProperties, terminal: Terminal): ClientProperties {
  const properties = checkedCredentials(given)
  const warnings = printed.getOrInsertComputed(terminal, () => new Set())
  for (const warning of misspellingWarnings(properties)) {
    if (!warnings.has(warning)) log(terminal, 'WARN', warning)
    warnings.add(warning)
  }
  return properties
}
