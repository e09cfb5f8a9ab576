import { alterConfigsChange } from '@kavka/operations'
import type { ResourceSettings } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import { throwIfFailed } from '../../session/failures.ts'
import { changeAndPrint } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'

export interface SettingsOptions extends ChangeOptions {
  readonly force?: true
}

export function changeSettings(options: SettingsOptions, resource: ResourceSettings): Promise<void> {
  const input = { resources: [resource], force: options.force, continueOnError: true }
  return changeAndPrint(options, alterConfigsChange, input, ([outcome]) => {
    const { errorCode, errorMessage, configs } = outcome!
    const isAboutResource =
      errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || errorCode === ErrorCode.GROUP_AUTHORIZATION_FAILED
    throwIfFailed(errorCode, errorMessage, isAboutResource ? resource.name : Object.keys(configs).join(', '))
    const lines = Object.entries(configs).map(([key, value]) =>
      value === null ? `Reset ${key} to its default.\n` : `Set ${key} to ${value || 'an empty value'}.\n`,
    )
    return { json: configs, text: lines.join('') }
  })
}
