/** The options of the login module in a client's `sasl.jaas.config`. */
import { formatLoginModule, parseLoginModules } from '@kavka/security'
import { ClientConfigError } from '../errors.ts'

export type LoginOptions = ReadonlyMap<string, string>

const STORE_FILE = /^ssl\..*\.location$/

/** Throws ClientConfigError. */
export function loginOptionsOf(jaas: string | null | undefined): LoginOptions {
  if (!jaas) return new Map()
  const modules = parseLoginModules(jaas)
  if (!modules.ok) throw new ClientConfigError(`invalid sasl.jaas.config: ${modules.error}`)
  return modules.value[0]!.options
}

/** Returns `jaas` itself unless it names the file of a key store or trust store. */
export function withoutStoreFiles(jaas: string): string {
  const modules = parseLoginModules(jaas)
  if (!modules.ok) return jaas
  const { name, options } = modules.value[0]!
  const kept = new Map([...options].filter(([option]) => !STORE_FILE.test(option)))
  return kept.size === options.size ? jaas : formatLoginModule({ name, options: kept })
}
