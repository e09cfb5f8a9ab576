import { failure, success } from '../result.ts'
import { commaList } from './comma-list.ts'
import type { ConfigKey, ConfigKeySpec } from './config-key.ts'
import { key } from './config-key.ts'

export interface UserPassword {
  readonly name: string
  readonly password: string
}

/** Declares a `NAME:PASSWORD,…` list. A password can contain colons but not commas. */
export function userPasswords(
  name: string,
  spec: ConfigKeySpec<readonly UserPassword[]>,
): ConfigKey<readonly UserPassword[]> {
  const format = (users: readonly UserPassword[]): string =>
    users.map((user) => `${user.name}:${user.password}`).join(',')
  return key(name, 'PASSWORD', { holds: 'words', ...spec }, 'NAME:PASSWORD,…', format, (text) => {
    const entries = commaList(text)
    if (entries.some((entry) => entry.indexOf(':') < 1 || entry.endsWith(':')))
      return failure('each entry must look like NAME:PASSWORD')
    return success(
      entries.map((entry) => ({
        name: entry.slice(0, entry.indexOf(':')),
        password: entry.slice(entry.indexOf(':') + 1),
      })),
    )
  })
}
