import { alterConfigs, describeConfigs } from '@kavka/client'
import { fail } from '../../tool.ts'
import type { ConfigChanges } from './config-changes.ts'
import { resources } from './describe-resources.ts'
import type { DescribeContext, ResourceKind } from './describe-resources.ts'

export type AlterContext = Omit<DescribeContext, 'isWhole'> & { readonly changes: ConfigChanges }

/** `--alter` for topics, brokers, loggers, groups and client metrics. */
export async function alterResource({ client, entities, changes }: AlterContext): Promise<void> {
  const kind = entities.types[0] as ResourceKind
  const resource = { type: resources[kind].type, name: entities.names[0]! }
  if (kind === 'broker-loggers') {
    const known = (await describeConfigs(client, resource)).map((entry) => entry.name)
    const unknown = [...changes.remove, ...changes.set.keys()].filter((logger) => !known.includes(logger))
    if (unknown.length > 0) fail(`Invalid broker logger(s): ${unknown.join(',')}`)
  }
  await alterConfigs(client, resource, [...changes.remove.map((key) => [key, null] as const), ...changes.set])
}
