import { readPropertiesFile } from '@kavka/client'
import type { OptionSpec } from '../../options/option-table.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import { keyValues } from '../../options/properties.ts'

/**
 * Returns the properties of a console consumer's file and command line, and its group, which may be given in either.
 * `fileOption` is the tool's deprecated name of `--command-config`.
 */
export function givenProperties(
  options: ParsedOptions<Record<'group' | 'command-property' | 'consumer-property', OptionSpec<string>>>,
  file: string | undefined,
  fileOption: string,
) {
  const fromFile = file === undefined ? {} : readPropertiesFile(file)
  const given = keyValues([...options.values('command-property'), ...options.values('consumer-property')])
  const places = [options.value('group'), fromFile['group.id'], given['group.id']]
  const groups = [...new Set(places.filter((group) => group !== undefined))]
  if (groups.length > 1) {
    options.refuse(
      `The group ids provided in different places (directly using '--group', via '--consumer-property', or via '--${fileOption}') do not match. ` +
        `Detected group ids: ${groups.map((group) => `'${group}'`).join(', ')}`,
    )
  }
  return { given: { ...fromFile, ...given }, group: groups[0] }
}
