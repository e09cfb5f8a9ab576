import type { Command } from 'commander'
import { clientCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { changeSettings } from './change-settings.ts'
import { RESOURCE_ARGUMENTS, resourceOf } from './resource.ts'

export function addUnsetConfigCommand(config: Command): void {
  clientCommand(config, `unset ${RESOURCE_ARGUMENTS} <keys...>`, 'reset settings to their defaults').action(
    (kind: string, name: string, keys: readonly string[], options: ClientOptions) =>
      runAndPrint(options, (client) =>
        changeSettings(client, resourceOf(kind, name), Object.fromEntries(keys.map((key) => [key, null]))),
      ),
  )
}
