import type { Command } from 'commander'
import { pairsOf } from '../../session/client-options.ts'
import { changeCommand } from '../../session/run-change.ts'
import { changeSettings } from './change-settings.ts'
import type { SettingsOptions } from './change-settings.ts'
import { RESOURCE_ARGUMENTS, resourceOf } from './resource.ts'

export function addSetConfigCommand(config: Command): void {
  changeCommand(
    config,
    `set ${RESOURCE_ARGUMENTS} <key=value...>`,
    'change settings, for example: kavka config set topic orders retention.ms=7d',
  )
    .option('--force', 'store unknown broker settings, such as those of a Kafka plug-in')
    .action((kind: string, name: string, settings: readonly string[], options: SettingsOptions) =>
      changeSettings(options, { ...resourceOf(kind, name), configs: pairsOf(settings, 'the setting') }),
    )
}
