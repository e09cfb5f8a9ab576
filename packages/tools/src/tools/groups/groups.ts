import { listGroups } from '@kavka/client'
import type { ListedGroup } from '@kavka/client'
import { clientProperties, connectionOf, useClient } from '../../connection/with-client.ts'
import { messageOf } from '../../errors/java-exception.ts'
import { inJavaOrder } from '../../groups/group-lists.ts'
import { groupTypeText } from '../../groups/group-names.ts'
import { forbidWith, readOptions } from '../../options/option-checks.ts'
import { widthOf } from '../../text/columns.ts'
import { fail } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { groupsOptions } from './options.ts'

const TYPES = ['classic', 'consumer', 'share', 'streams']
const COLUMN_WIDTH_MIN = 20

/** `kafka-groups`: lists groups of all types. */
export async function groupsTool(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readOptions(groupsOptions, args, 'This tool helps to list groups of all types.')
  if (!options.has('list')) options.refuse('Command must include exactly one action: --list.')
  const type = options.value('group-type')?.toLowerCase()
  if (type !== undefined && !TYPES.includes(type)) fail('--group-type must be a valid group type.')
  forbidWith(options, 'consumer', 'group-type', 'protocol', 'share', 'streams')
  forbidWith(options, 'share', 'group-type', 'protocol', 'streams')
  forbidWith(options, 'streams', 'group-type', 'protocol')
  const protocol = options.value('protocol')
  const isWanted = (group: ListedGroup): boolean => {
    if (type !== undefined || protocol !== undefined)
      return (type ?? group.type) === group.type && (protocol ?? group.protocolType) === group.protocolType
    if (options.has('consumer')) return ['consumer', ''].includes(group.protocolType) || group.type === 'consumer'
    return (!options.has('share') || group.type === 'share') && (!options.has('streams') || group.type === 'streams')
  }
  try {
    const properties = clientProperties(connectionOf(options))
    const groups = await useClient(properties, terminal, (client) => listGroups(client, { timeoutMs: 30_000 }))
    print(inJavaOrder(groups).filter(isWanted), terminal)
    return 0
  } catch (error) {
    terminal.out(`Error while executing groups command : ${messageOf(error)}\n`)
    return 1
  }
}

function print(groups: readonly ListedGroup[], terminal: Terminal): void {
  const rows = groups.map(({ groupId, type, protocolType }) => [groupId, groupTypeText(type), protocolType])
  const width = widthOf(rows.flat(), COLUMN_WIDTH_MIN)
  terminal.out(`${['GROUP', 'TYPE', 'PROTOCOL'].map((title) => title.padEnd(width)).join(' ')}\n`)
  for (const row of rows) terminal.out(`${row.map((value) => `${value.padEnd(width)} `).join('')}\n`)
}
