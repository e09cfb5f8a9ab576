import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { parseProperties, readPropertiesText } from '@kavka/kernel'
import type { Terminal } from '../../tool.ts'
import type { StorageSettings } from './storage-settings.ts'

/** `info`: prints the log directories, their metadata and any inconsistencies. */
export function printStorageInfo({ directories }: StorageSettings, { out }: Terminal): number {
  const problems: string[] = []
  const found: string[] = []
  let first: ReadonlyMap<string, string> | undefined
  for (const directory of directories) {
    if (!existsSync(directory)) problems.push(`${directory} does not exist`)
    else if (!statSync(directory).isDirectory()) problems.push(`${directory} is not a directory`)
    else {
      found.push(directory)
      const file = join(directory, 'meta.properties')
      if (!existsSync(file)) {
        problems.push(`${directory} is not formatted.`)
        continue
      }
      const meta = parseProperties(readPropertiesText(file))
      if (first !== undefined && first.get('cluster.id') !== meta.get('cluster.id'))
        problems.push('Mismatched cluster IDs between storage directories.')
      else if (first !== undefined && first.get('node.id') !== meta.get('node.id'))
        problems.push('Mismatched node IDs between storage directories.')
      first ??= meta
    }
  }
  out(list('Found log director', found, 'y', 'ies'))
  if (first !== undefined)
    out(
      `Found metadata: {${[...first]
        .toSorted()
        .map(([key, value]) => `${key}=${value}`)
        .join(', ')}}\n\n`,
    )
  out(list('Found problem', problems, '', 's'))
  return problems.length > 0 ? 1 : 0
}

function list(title: string, lines: readonly string[], one: string, many: string): string {
  return lines.length === 0
    ? ''
    : `${title}${lines.length === 1 ? one : many}:\n${lines.map((line) => `  ${line}\n`).join('')}\n`
}
