/** Supports the environment variables of the Apache, Confluent and Bitnami Kafka container images. */

/**
 * Variables for the JVM or the start scripts. `true` means that a warning is logged because the variable is ignored.
 */
const NOT_PROPERTIES: ReadonlyMap<string, boolean> = new Map([
  ['KAFKA_HEAP_OPTS', true],
  ['KAFKA_OPTS', true],
  ['KAFKA_JVM_PERFORMANCE_OPTS', true],
  ['KAFKA_GC_LOG_OPTS', true],
  ['KAFKA_LOG4J_OPTS', true],
  ['KAFKA_JMX_OPTS', true],
  ['KAFKA_JMX_PORT', true],
  ['KAFKA_JMX_HOSTNAME', false],
  ['KAFKA_LOG4J_LOGGERS', true],
  ['KAFKA_LOG4J_ROOT_LOGLEVEL', false],
  ['KAFKA_TOOLS_LOG4J_LOGLEVEL', false],
  ['KAFKA_VERSION', false],
  ['KAFKA_HOME', false],
  ['KAFKA_ENABLE_KRAFT', false],
  ['KAFKA_KRAFT_CLUSTER_ID', false],
  ['KAFKA_CLUSTER_ID', false],
  ['KAFKA_INITIAL_CONTROLLERS', false],
  ['KAFKA_CREATE_TOPICS', true],
])
/** Kubernetes injects such variables into every container if a service is named `kafka`. */
const OF_KUBERNETES = /_SERVICE_(HOST|PORT)(_|$)|_PORT_\d+_(TCP|UDP|SCTP)(_|$)/
const CLUSTER_ID_VARIABLES = ['KAFKA_KRAFT_CLUSTER_ID', 'CLUSTER_ID']

type Environment = Readonly<Record<string, string | undefined>>

/** `KAFKA_LOG_DIRS` → `log.dirs`; `__` stands for `_` and `___` for `-`, as in the container images of Kafka. */
export function propertyNameOfVariable(variable: string): string {
  return variable
    .replace(/^KAFKA_(CFG_)?/, '')
    .toLowerCase()
    .replaceAll(/(?<=[^_])_(?=[^_]|$)/g, '.')
    .replaceAll('___', '-')
    .replaceAll('__', '_')
}

/** The properties that the environment sets, by name; `CLUSTER_ID` becomes `kavka.cluster.id`. */
export function propertiesOfEnvironment(environment: Environment): ReadonlyMap<string, string> {
  const properties = new Map(propertiesOfDebezium(environment))
  for (const variable of variablesOfProperties(environment))
    properties.set(propertyNameOfVariable(variable), environment[variable]!)
  for (const variable of CLUSTER_ID_VARIABLES)
    if (environment[variable]) properties.set('kavka.cluster.id', environment[variable])
  const controllers = initialControllersOf(environment)
  if (controllers !== null && !properties.has('controller.quorum.voters'))
    properties.set('controller.quorum.voters', controllers)
  return properties
}

/** Debezium's image takes the ID and the roles from variables whose names other programs use too. */
function propertiesOfDebezium(environment: Environment): readonly (readonly [string, string])[] {
  const { NODE_ID: id, NODE_ROLE: role = 'combined', KAFKA_CONTROLLER_QUORUM_VOTERS: voters } = environment
  const hasOwnId = variablesOfProperties(environment).some((name) => /^KAFKA_(CFG_)?(NODE|BROKER)_ID$/.test(name))
  if (!environment['KAVKA_IMAGE'] || !id || !voters || hasOwnId) return []
  return [
    ['node.id', id],
    ['process.roles', role === 'combined' ? 'broker,controller' : role],
  ]
}

/** Names of the variables that set properties. */
export function variablesOfProperties(environment: Environment): readonly string[] {
  return Object.keys(environment).filter((variable) => {
    const value = environment[variable]
    if (value === undefined || !variable.startsWith('KAFKA_') || NOT_PROPERTIES.has(variable)) return false
    return !OF_KUBERNETES.test(variable) && !/^(tcp|udp|sctp):\/\//.test(value)
  })
}

/** Returns the variables for Kafka's start scripts that Kavka ignores but that the operator may rely on. */
export function variablesWithoutEffect(environment: Environment): readonly string[] {
  const namesJaasFile = (variable: string): boolean =>
    environment[variable]?.includes('-Djava.security.auth.login.config=') === true
  return Object.keys(environment).filter(
    (variable) => NOT_PROPERTIES.get(variable) === true && !(variable === 'KAFKA_OPTS' && namesJaasFile(variable)),
  )
}

/**
 * Extracts the voters from `--initial-controllers ID@HOST:PORT:DIRECTORY,…` of `kafka-storage format`, or from
 * Bitnami's variable with the same list, for configurations that list only bootstrap servers.
 */
function initialControllersOf(environment: Environment): string | null {
  const formatted = /--initial-controllers[\s=]+(\S+)/.exec(environment['STORAGE_FORMAT_ARGS'] ?? '')?.[1]
  const list = formatted ?? environment['KAFKA_INITIAL_CONTROLLERS']?.trim() ?? ''
  return list === ''
    ? null
    : list
        .split(',')
        .map((one) => one.trim().replace(/:[\w-]{22}$/, ''))
        .join(',')
}

/** Derives listeners that bind all interfaces on the advertised ports, as Kafka's container images do. */
export function listenersBehind(advertised: string): string {
  return advertised.replaceAll(/:\/\/(\[[^\]]*\]|[^:,]*):/g, (_, host: string) =>
    host.startsWith('[') ? '://[::]:' : '://0.0.0.0:',
  )
}
