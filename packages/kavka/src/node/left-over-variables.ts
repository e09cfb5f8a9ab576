/**
 * `KAFKA_*` variables configure a single node, as in a container. If they are still set in a shell, they would give all
 * local nodes the same address.
 */
import { propertiesOfEnvironment, variablesOfProperties } from '@kavka/kernel'

type Environment = Readonly<Record<string, string | undefined>>

const WITHOUT_PROPERTY_NAME = [
  'CLUSTER_ID',
  'KAFKA_CLUSTER_ID',
  'KAFKA_KRAFT_CLUSTER_ID',
  'KAFKA_INITIAL_CONTROLLERS',
  'STORAGE_FORMAT_ARGS',
]

/** Returns the names of the variables that would configure a node. */
export function nodeVariablesIn(environment: Environment): readonly string[] {
  return [
    ...variablesOfProperties(environment),
    ...WITHOUT_PROPERTY_NAME.filter((variable) => environment[variable] !== undefined),
  ]
}

export function withoutNodeVariables<E extends Environment>(environment: E): E {
  const names = new Set(nodeVariablesIn(environment))
  return Object.fromEntries(Object.entries(environment).filter(([name]) => !names.has(name))) as E
}

/** Returns a warning that lists the ignored variables, or null if there are none. */
export function ignoredVariablesWarning(environment: Environment): string | null {
  const names = nodeVariablesIn(environment)
  return names.length === 0
    ? null
    : `Ignoring environment variables that apply only to 'kavka server': ${names.join(', ')}`
}

/** Returns a warning that lists the settings the environment adds or overrides, or null if there are none. */
export function overridden(
  file: string,
  properties: ReadonlyMap<string, string>,
  environment: Environment,
): string | null {
  const keys = Array.from(propertiesOfEnvironment(environment)).flatMap(([key, value]) =>
    properties.get(key) === value ? [] : [key],
  )
  return keys.length === 0 ? null : `KAFKA_* environment variables override ${file}: ${keys.join(', ')}`
}

/** Prefixes the command with `env -u …`, so that only the properties file applies. */
export function commandWithout(environment: Environment, command: string): string {
  const names = nodeVariablesIn(environment)
  return names.length === 0 ? command : `env ${names.map((name) => `-u ${name}`).join(' ')} ${command}`
}
