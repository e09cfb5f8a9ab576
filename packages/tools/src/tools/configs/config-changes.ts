import { existsSync } from 'node:fs'
import { parseProperties, readPropertiesText } from '@kavka/kernel'
import { javaStringHash } from '@kavka/protocol'
import { inHashOrder } from '../../text/java-hash-order.ts'
import { fail } from '../../tool.ts'
import type { ConfigsOptions } from './entities.ts'

/** The settings to add and delete. */
export interface ConfigChanges {
  readonly set: ReadonlyMap<string, string>
  readonly remove: readonly string[]
}

/** Matches only outside square brackets, as in `k1=v1,k2=[v1,v2]`. */
const outsideBrackets = String.raw`(?=[^\]]*(?:\[|$))`
const comma = new RegExp(`,${outsideBrackets}`)
const equals = new RegExp(String.raw`\s*=\s*${outsideBrackets}`)

export function changesOf(options: ConfigsOptions): ConfigChanges {
  const set = new Map<string, string>()
  const file = options.value('add-config-file')
  if (file !== undefined) {
    if (!existsSync(file)) throw new Error(file)
    for (const [key, value] of parseProperties(readPropertiesText(file))) set.set(key, value)
  }
  if (options.has('add-config')) {
    const pairs = options
      .value('add-config')!
      .split(comma)
      .map((pair) => pair.split(equals))
    if (pairs.some((pair) => pair.length !== 2)) {
      fail(
        'requirement failed: Invalid entity config: all configs to be added must be in the format "key=val" or  "key=[val1,val2]" to group values ' +
          'which contain commas.',
      )
    }
    for (const [key, value] of pairs) set.set(key!.trim(), value!.replaceAll(/[[\]]/g, '').trim())
  }
  const unusual = set.keys().find((key) => !/^[$a-zA-Z0-9._-]*$/.test(key))
  if (unusual !== undefined) fail(`Invalid character found for config key: ${unusual}`)
  return {
    set: new Map(inHashOrder([...set.keys()], javaStringHash).map((key) => [key, set.get(key)!])),
    remove: options.values('delete-config').map((key) => key.trim()),
  }
}
