import { alterConfigs } from '@kavka/client'
import type { ConfigResource, KafkaClient } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { outcomeOf, throwIfFailed } from '../../session/failures.ts'
import type { CommandResult } from '../../session/session.ts'
import { requireRunning } from './running-broker.ts'

/** Sets the given keys. A null value deletes the override. */
export async function changeSettings(
  client: KafkaClient,
  resource: ConfigResource,
  changes: Readonly<Record<string, string | null>>,
): Promise<CommandResult> {
  requireRunning(client, resource)
  const { errorCode, errorMessage } = await outcomeOf(alterConfigs(client, resource, Object.entries(changes)))
  const isAboutResource =
    errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || errorCode === ErrorCode.GROUP_AUTHORIZATION_FAILED
  const about = isAboutResource ? resource.name : Object.keys(changes).join(', ')
  throwIfFailed(errorCode, errorMessage, about)
  return {
    json: changes,
    text: Object.entries(changes)
      .map(([key, value]) =>
        value === null
          ? `Reset ${key} to its default.\n`
          : `Set ${key} to ${value === '' ? 'an empty value' : value}.\n`,
      )
      .join(''),
  }
}
