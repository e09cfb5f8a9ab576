import type { Command } from 'commander'
import { ConfigResourceType } from '@kavka/protocol'
import { clientCommand, pairsOf } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { expandUnits } from '../../units.ts'
import { UsageError } from '../../usage-error.ts'
import { changeSettings } from './change-settings.ts'
import { RESOURCE_ARGUMENTS, resourceOf } from './resource.ts'
import { unknownBrokerKeys } from './unknown-keys.ts'

interface SetOptions extends ClientOptions {
  readonly force?: true
}

export function addSetConfigCommand(config: Command): void {
  clientCommand(
    config,
    `set ${RESOURCE_ARGUMENTS} <key=value...>`,
    'change settings, for example: kavka config set topic orders retention.ms=7d',
  )
    .option('--force', 'store unknown broker settings, such as those of a Kafka plug-in')
    .action((kind: string, name: string, settings: readonly string[], options: SetOptions) =>
      runAndPrint(options, async (client) => {
        const resource = resourceOf(kind, name)
        const changes = expandUnits(pairsOf(settings, 'the setting'))
        const isChecked = resource.type === ConfigResourceType.BROKER && options.force !== true
        const unknown = isChecked ? await unknownBrokerKeys(client, Object.keys(changes)) : []
        if (unknown.length > 0)
          throw new UsageError(`kavka: ${unknown.join('; ')}. Nothing was changed; --force stores unknown settings`)
        return changeSettings(client, resource, changes)
      }),
    )
}
