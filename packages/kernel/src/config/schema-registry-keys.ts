import { boolean, int, optionalInt, short, string } from './config-key.ts'

/** The built-in schema registry. */
export const schemaRegistryKeys = {
  kavkaSchemaRegistryEnable: boolean('kavka.schema.registry.enable', {
    default: false,
    doc: "Serves a schema registry with Confluent's REST API. Set it on all brokers. `kavka dev`, `kavka cluster` and `kavka/testing` enable it on loopback addresses. Nodes without the broker role ignore it.",
  }),
  kavkaSchemaRegistryPort: optionalInt('kavka.schema.registry.port', {
    default: null,
    min: 0,
    max: 65_535,
    doc: 'A port on kavka.http.host that serves only the schema registry, by convention 8081. Default: the registry shares kavka.http.port.',
  }),
  kavkaSchemaRegistryAllowAnonymous: boolean('kavka.schema.registry.allow.anonymous', {
    default: false,
    doc: 'Allows the schema registry to run when kavka.console.listener does not authenticate clients. Every request then acts as User:ANONYMOUS.',
  }),
  kavkaSchemaRegistryReadOnly: boolean('kavka.schema.registry.read.only', {
    default: false,
    doc: 'Rejects every schema registry request on this node that would change something, regardless of ACLs. kavka.console.read.only has the same effect.',
  }),
  kavkaSchemaRegistryTopic: string('kavka.schema.registry.topic', {
    default: '_schemas',
    doc: 'The topic that stores the schemas. It is created at the first write. Set the same value on all brokers.',
  }),
  kavkaSchemaRegistryTopicReplicationFactor: short('kavka.schema.registry.topic.replication.factor', {
    default: 3,
    min: 1,
    doc: 'The replication factor of the schemas topic. In a smaller cluster, the topic starts with one replica per broker and gains replicas as brokers join.',
  }),
  kavkaSchemaRegistryReservedIds: string('kavka.schema.registry.reserved.ids', {
    default: '',
    scope: 'cluster-wide',
    doc: 'The range of schema IDs that the current schemas topic may use. The registry maintains it, so that a new topic never repeats an ID. From format level 5 on, it is described only on request by name. Delete it only to start again with ID 1 after a purge.',
  }),
  kavkaSchemaRegistryMaxRequestBytes: int('kavka.schema.registry.max.request.bytes', {
    default: 2 * 1024 * 1024,
    min: 1_024,
    doc: 'The largest request body that the schema registry accepts.',
  }),
} as const
