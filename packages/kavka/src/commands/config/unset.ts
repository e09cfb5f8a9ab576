import type { Command } from 'commander'
import { changeCommand } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { changeSettings } from './change-settings.ts'
import { RESOURCE_ARGUMENTS, resourceOf } from './resource.ts'

export function addUnsetConfigCommand(config: Command): void {
  changeCommand(config, `unset ${RESOURCE_ARGUMENTS} <keys...>`, 'reset settings to their defaults').action(
    (kind: string, name: string, keys: readonly string[], options: ChangeOptions) =>
      changeSettings(options, {
        ...resourceOf(kind, name),
        configs: Object.fromEntries(keys.map((key) => [key, null])),
      }),
  )
}
