/** The schema registries of a transfer, over Confluent's REST API. */
import type { KafkaClient } from '@kavka/client'
import type { SchemaText, SourceRegistry, TargetRegistry, TargetVersion, TranslatorOptions } from '@kavka/records'
import { registryEndpoints, UnknownRegistry } from '../../registry/registry-access.ts'
import { path, RegistryClient, RegistryFailure } from '../../registry/registry-client.ts'
import type { SchemaBody, Version } from '../../registry/registry-client.ts'
import type { Environment } from '../../session/property-sources.ts'
import { DEFAULT_REGISTRY } from '../../session/registry-options.ts'
import type { RegistryOptions } from '../../session/registry-options.ts'
import { warnOnce } from '../../session/warn-once.ts'

/** Null if the cluster has no known registry. Only the default URL may be unreachable. */
export async function knownRegistry(
  options: RegistryOptions,
  environment?: Environment,
): Promise<RegistryClient | null> {
  try {
    const registry = new RegistryClient(await registryEndpoints(options, environment))
    if (options.registry !== undefined || registry.url !== DEFAULT_REGISTRY) return registry
    return await registry.call('GET', '/schemas/types').then(
      () => registry,
      (error: unknown) => (error instanceof RegistryFailure && error.code !== 404 ? registry : null),
    )
  } catch (error) {
    if (error instanceof UnknownRegistry) return null
    throw error
  }
}

export function sourceRegistry(registry: RegistryClient): SourceRegistry {
  return {
    async byName(name, subject) {
      const target = typeof name === 'number' ? path`/schemas/ids/${name}` : path`/schemas/guids/${name}`
      try {
        // Confluent's registry finds nothing under the topic's subject if another subject name strategy is in use.
        return (
          (await registry.find<SchemaBody>('GET', target + path`?subject=${subject}`)) ??
          (await registry.find<SchemaBody>('GET', target))
        )
      } catch (error) {
        if (!isDenial(error)) {
          // A registry that is older than GUIDs has no such route.
          if (typeof name === 'string' && error instanceof RegistryFailure && error.status === 404) return null
          throw error
        }
        warnOnce(`Access to schema ${name} is denied, so it is not included.`)
        return 'denied'
      }
    },
    version: (subject, version) => registry.version(subject, version, true),
    async versionIn(subject, _name, text) {
      const found = await registry
        .find<Version>('POST', path`/subjects/${subject}?deleted=true`, bodyOf(text))
        .catch((error: unknown) => (isDenial(error) ? null : Promise.reject(error as Error)))
      return found?.version ?? null
    },
  }
}

function targetRegistry(registry: RegistryClient): TargetRegistry {
  const lookupOf = (subject: string) => path`/subjects/${subject}`
  return {
    hasId: (id) =>
      registry.find('GET', path`/schemas/ids/${id}`).then(
        (found) => found !== null,
        (error: unknown) => isDenial(error) || Promise.reject(error as Error),
      ),
    async latest(subject) {
      const found = await registry.find<Version>('GET', path`/subjects/${subject}/versions/latest`)
      if (found === null) return null
      const { RegisteredSchemas } = await import('../../registry/registered-schemas.ts')
      return { id: found.id, schema: await new RegisteredSchemas(registry).parse(found, subject) }
    },
    lookUp: (subject, text) => registry.find<TargetVersion>('POST', lookupOf(subject), bodyOf(text)),
    async incompatibilities(subject, text) {
      const target = path`/compatibility/subjects/${subject}/versions?verbose=true`
      const verdict = await registry.find<{ is_compatible: boolean; messages?: string[] }>('POST', target, bodyOf(text))
      return verdict?.is_compatible === false ? [verdict.messages?.[0] ?? 'The registry gives no reason.'] : []
    },
    async register(subject, text) {
      const added = await registry.call<Partial<TargetVersion>>('POST', `${lookupOf(subject)}/versions`, bodyOf(text))
      // Before Confluent Platform 8, the response has only the ID.
      if (added.version !== undefined) return added as TargetVersion
      return registry.call<TargetVersion>('POST', lookupOf(subject), bodyOf(text))
    },
  }
}

/** Omits `id` and `version`, which would ask the registry for an import with those numbers. */
function bodyOf({ schemaType, schema, references, metadata, ruleSet }: SchemaText): object {
  return { schemaType, schema, references, metadata, ruleSet }
}

function isDenial(error: unknown): boolean {
  return error instanceof RegistryFailure && error.status === 403
}

export interface SchemaOptions extends RegistryOptions {
  readonly keepSchemaIds?: true
  readonly logicalTypes?: true
}

export function translatorOptions(
  client: KafkaClient,
  topic: string,
  options: SchemaOptions,
  environment?: Environment,
): TranslatorOptions {
  let registry: Promise<TargetRegistry | null> | undefined
  return {
    topic,
    client,
    registry: () => (registry ??= knownRegistry(options, environment).then((found) => found && targetRegistry(found))),
    keepsSchemaIds: options.keepSchemaIds === true,
    hasLogicalTypes: options.logicalTypes === true,
  }
}
