import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import { forbidWith } from '../../options/option-checks.ts'
import { fail } from '../../tool.ts'
import { defaultEntityFlags, entitiesOf, entityTypes, namedEntityFlags } from './entities.ts'
import type { ConfigsOptions, Entities } from './entities.ts'

const withDefaults = ['users', 'clients', 'brokers', 'ips']

/** Rejects invalid option combinations, with Kafka's messages and in Kafka's order. */
export async function checkConfigsOptions(options: ConfigsOptions): Promise<void> {
  if (options.has('alter') === options.has('describe'))
    options.refuse('Command must include exactly one action: --describe, --alter')
  forbidWith(options, 'describe', 'add-config', 'delete-config')
  const entities = entitiesOf(options)
  checkTypes(options, entities)
  await checkNames(options, entities)
  if (options.has('describe')) checkDescribe(options, entities)
  else checkAlter(options, entities)
}

function checkTypes(options: ConfigsOptions, { types }: Entities): void {
  const repeated = types.filter((type, index) => types.indexOf(type) !== index)
  if (repeated.length > 0) fail(`Duplicate entity type(s) specified: ${repeated.join(',')}`)
  if (!options.has('bootstrap-server') && !options.has('bootstrap-controller'))
    fail('Either --bootstrap-server or --bootstrap-controller must be specified.')
  const unknown = types.find((type) => !(entityTypes as readonly string[]).includes(type))
  if (unknown !== undefined) {
    fail(
      `Invalid entity type ${unknown}, the entity type must be one of ${entityTypes.join(', ')} with a --bootstrap-server or --bootstrap-controller argument`,
    )
  }
  if (types.length === 0) fail('At least one entity type must be specified')
  if (types.length > 1 && !(types.includes('users') && types.includes('clients')))
    fail("Only 'users' and 'clients' entity types may be specified together")
  const isLong = options.has('entity-name') || options.has('entity-type') || options.has('entity-default')
  const flags = [
    ...Object.keys(namedEntityFlags),
    ...Object.keys(defaultEntityFlags),
  ] as (keyof typeof namedEntityFlags)[]
  if (isLong && flags.some((flag) => options.has(flag)))
    fail('--entity-{type,name,default} should not be used in conjunction with specific entity flags')
  if (options.has('bootstrap-server') && options.has('bootstrap-controller'))
    fail('Only one of --bootstrap-server or --bootstrap-controller can be specified')
}

async function checkNames(options: ConfigsOptions, { types, names }: Entities): Promise<void> {
  if (!names.some((name) => name !== '')) return
  const written = (...flags: ('entity-name' | 'broker' | 'broker-logger' | 'ip')[]) =>
    flags.filter((flag) => options.has(flag)).map((flag) => options.value(flag)!)
  if (types.includes('brokers') || types.includes('broker-loggers')) {
    const wrong = written('entity-name', 'broker', 'broker-logger').find((id) => !/^[-+]?\d+$/.test(id))
    if (wrong !== undefined)
      fail(`The entity name for ${types[0]} must be a valid integer broker id, but it is: ${wrong}`)
  }
  if (!types.includes('ips')) return
  for (const address of written('entity-name', 'ip')) {
    const isKnown =
      isIP(address) > 0 ||
      (await lookup(address).then(
        () => true,
        () => false,
      ))
    if (!isKnown) fail(`The entity name for ${types[0]} must be a valid IP or resolvable host, but it is: ${address}`)
  }
}

function checkDescribe(options: ConfigsOptions, { types, names }: Entities): void {
  if (!types.some((type) => withDefaults.includes(type)) && options.has('entity-default')) {
    fail(`--entity-default must not be specified with --describe of ${types.join(',')}`)
  }
  if (types.includes('broker-loggers') && !names.some((name) => name !== '')) {
    fail(`An entity name must be specified with --describe of ${types.join(',')}`)
  }
}

function checkAlter(options: ConfigsOptions, { types, names }: Entities): void {
  const mayBeDefault = types.some((type) => withDefaults.includes(type))
  if (mayBeDefault && names.length === 0)
    fail('An entity-name or default entity must be specified with --alter of users, clients, brokers or ips')
  if (!mayBeDefault && !names.some((name) => name !== ''))
    fail(`An entity name must be specified with --alter of ${types.join(',')}`)
  if (options.has('add-config') && options.has('add-config-file'))
    fail('Only one of --add-config or --add-config-file must be specified')
  if (!options.has('add-config') && !options.has('add-config-file') && !options.has('delete-config')) {
    fail('At least one of --add-config, --add-config-file, or --delete-config must be specified with --alter')
  }
}
