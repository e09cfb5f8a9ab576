/** Declares the schema registry as an HTTP service. Its code is loaded only if it is enabled. */
import type { BrokerConfig } from '@kavka/kernel'
import { isInternalTopic, topicNameProblem } from '@kavka/protocol'
import type { ServiceDeclaration } from './service-declaration.ts'

const SCHEMA_REGISTRY_PREFIX = 'kavka.schema.registry'

export function schemaRegistryService(config: BrokerConfig): ServiceDeclaration | null {
  if (!config.kavkaSchemaRegistryEnable) return null
  const readOnly = config.kavkaSchemaRegistryReadOnly || config.kavkaConsoleReadOnly
  const topic = config.kavkaSchemaRegistryTopic
  const problem = isInternalTopic(topic) ? 'it is an internal topic' : topicNameProblem(topic)
  return {
    title: 'schema registry',
    settingsPrefix: SCHEMA_REGISTRY_PREFIX,
    port: config.kavkaSchemaRegistryPort,
    allowAnonymous: config.kavkaSchemaRegistryAllowAnonymous,
    readOnly,
    requestBytesMax: config.kavkaSchemaRegistryMaxRequestBytes,
    streamsMax: 0,
    corsOrigins: [],
    settingsError: problem === null ? null : `Invalid kavka.schema.registry.topic '${topic}': ${problem}`,
    create: async (settings, deps) => {
      const [{ BuiltInRegistry }, { registryNodeOf }, { recordSchemasOf }] = await Promise.all([
        import('@kavka/schema-registry'),
        import('./registry-node.ts'),
        import('./record-schemas.ts'),
      ])
      const options = {
        nodeId: config.nodeId,
        clusterId: settings.clusterId,
        version: deps.version,
        topic,
        get replicationFactor() {
          const { kavkaDefaultReplicationFactor } = deps.dynamicConfig.current
          return kavkaDefaultReplicationFactor ?? config.kavkaSchemaRegistryTopicReplicationFactor
        },
        isReadOnly: readOnly,
        heapBytesMax: deps.process.lastingHeapBytesMax,
        writableBytesMax: deps.heapBudget.limitOf('schemas'),
      }
      const registry = new BuiltInRegistry(options, registryNodeOf(settings, deps))
      deps.heapBudget.track('schemas', () => registry.memoryBytes)
      deps.schemaRegistry.current = registry
      deps.schemaRegistry.recordSchemas = recordSchemasOf(registry)
      return registry.service
    },
  }
}
