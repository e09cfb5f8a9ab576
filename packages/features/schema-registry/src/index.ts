/** The built-in schema registry. */
export type * from './schema-registry.ts'
export { BuiltInRegistry } from './built-in-registry.ts'
export type { CommittedRecords, LeaderReplica, RegistryNode, SchemasTopic } from './registry-node.ts'
