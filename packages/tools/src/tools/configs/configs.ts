import { UnsupportedVersionError } from '@kavka/client'
import { connectionOf, withClient } from '../../connection/with-client.ts'
import { messageOf } from '../../errors/java-exception.ts'
import { readOptions } from '../../options/option-checks.ts'
import { Exit, fail } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { alterQuotasOrCredentials } from './alter-quotas.ts'
import { alterResource } from './alter-resource.ts'
import { checkConfigsOptions } from './check-options.ts'
import { changesOf } from './config-changes.ts'
import { printQuotas } from './describe-quotas.ts'
import { describeResources } from './describe-resources.ts'
import { entitiesOf, singular } from './entities.ts'
import { configsOptions } from './options.ts'

const resourceTypes = ['topics', 'brokers', 'broker-loggers', 'client-metrics', 'groups']

/** `kafka-configs`: describes and alters the settings of topics, brokers, groups, users and other entities. */
export async function configs(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readOptions(
    configsOptions,
    args,
    'This tool helps to manipulate and describe entity config for a topic, client, user, broker, ip, client-metrics or group',
    'alone',
  )
  await checkConfigsOptions(options)
  const entities = entitiesOf(options)
  const isOfResource = resourceTypes.includes(entities.types[0]!)
  const connection = connectionOf(options, options.value('bootstrap-controller'))
  const isAltering = options.has('alter')
  const report = (error: unknown) => {
    if (error instanceof Exit || error instanceof UnsupportedVersionError) throw error
    throw new Exit(1, `Error while executing config command with args '${args.join(' ')}'\n${messageOf(error)}\n`)
  }
  try {
    if (isAltering && entities.types.length !== entities.names.length)
      fail('An entity name must be specified for every entity type')
    const changes = isAltering ? changesOf(options) : undefined
    await withClient(connection, terminal, async (client) => {
      const given = { client, entities, terminal }
      const run =
        changes === undefined
          ? () => (isOfResource ? describeResources({ ...given, isWhole: options.has('all') }) : printQuotas(given))
          : () =>
              isOfResource ? alterResource({ ...given, changes }) : alterQuotasOrCredentials({ ...given, changes })
      await run().catch(report)
    })
  } catch (error) {
    report(error)
  }
  if (isAltering) terminal.out(describeChange(entities.types[0]!, entities.names[0]!))
  return 0
}

function describeChange(type: string, name: string): string {
  return name === ''
    ? `Completed updating default config for ${type} in the cluster.\n`
    : `Completed updating config for ${singular(type)} ${name}.\n`
}
