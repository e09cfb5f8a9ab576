/**
 * Schema validation is enabled only where it is enforced. A broker that restarts without the registry may register: it
 * rejects the writes.
 */
import { contradictionInSchemaValidation, schemaRulesOf } from '@kavka/kernel'
import { ErrorCode, isInternalTopic } from '@kavka/protocol'
import { apiError } from '../decision.ts'
import type { ApiError, DecisionContext, Overrides } from '../decision.ts'
import type { SupportedFeature } from '../records.ts'

/** Registered by a broker that runs the built-in registry. */
export const SCHEMA_REGISTRY_FEATURE: SupportedFeature = { name: 'kavka.schema.registry', min: 0, max: 1 }

/** Checks a topic's overrides before they are written. Validation can always be turned off. */
export function checkSchemaValidation(
  context: DecisionContext,
  topic: string,
  before: Overrides,
  after: Overrides,
): ApiError | null {
  const contradiction = contradictionInSchemaValidation(after)
  if (contradiction !== null) return apiError(ErrorCode.INVALID_CONFIG, contradiction)
  const [old, rules] = [schemaRulesOf(before), schemaRulesOf(after)]
  if (!(rules?.key && !old?.key) && !(rules?.value && !old?.value)) return null
  const obstacle = obstacleToValidation(context, topic)
  return obstacle === null
    ? null
    : apiError(ErrorCode.INVALID_CONFIG, `Cannot enable schema validation on topic ${topic}: ${obstacle}`)
}

function obstacleToValidation({ image, settings }: DecisionContext, topic: string): string | null {
  if (isInternalTopic(topic) || topic === settings.config.kavkaSchemaRegistryTopic) return 'it is an internal topic.'
  const without = image.brokers.values().find(({ features }) => !features.has(SCHEMA_REGISTRY_FEATURE.name))
  if (without === undefined) return null
  return `broker ${without.id} does not run the built-in schema registry. Set kavka.schema.registry.enable=true on every broker.`
}
