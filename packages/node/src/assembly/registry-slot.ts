import type { RecordSchemas } from '@kavka/broker'
import type { SchemaRegistry } from '@kavka/schema-registry'

/** `current` is set before any port is bound, and stays null if the registry is disabled. */
export interface SchemaRegistrySlot {
  current: SchemaRegistry | null
  /** The same registry, as the broker's schema validation uses it. */
  recordSchemas?: RecordSchemas
}
