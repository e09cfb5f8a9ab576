import { HttpError } from '@kavka/http'
import type { RouteContext } from '@kavka/http'
import type { CallerRegistry, RegistryResult, SchemaRegistry } from '@kavka/schema-registry'
import type * as Formats from '@kavka/schemas'
import type { ConsoleNode } from '../console-node.ts'

export type Caller = Pick<RouteContext, 'principal' | 'clientHost'>

export interface RegistryAccess {
  /** Checks no ACLs. */
  readonly registry: SchemaRegistry
  readonly asCaller: CallerRegistry
  /** Loaded on demand, so that a console without a schema registry does not load the parsers. */
  readonly formats: typeof Formats
}

/** Null if this node does not run the schema registry. */
export async function registryAccess(node: ConsoleNode, caller: Caller): Promise<RegistryAccess | null> {
  const registry = node.schemaRegistry()
  if (registry === null) return null
  return {
    registry,
    asCaller: registry.as({ principal: caller.principal, host: caller.clientHost }),
    formats: await import('@kavka/schemas'),
  }
}

export async function enabledRegistryAccess(node: ConsoleNode, caller: Caller): Promise<RegistryAccess> {
  const access = await registryAccess(node, caller)
  if (access !== null) return access
  throw new HttpError(
    404,
    'SCHEMA_NOT_FOUND',
    'This node has no schema registry; set kavka.schema.registry.enable=true',
  )
}

/** Returns a failure of the registry as an error of this API. */
export function valueOf<Value>(result: RegistryResult<Value>): Value {
  if (result.ok) return result.value
  const { code, message } = result.error
  const status = Number(String(code).slice(0, 3))
  if (status === 403) throw new HttpError(403, 'SUBJECT_AUTHORIZATION_FAILED', message)
  if (status === 404) throw new HttpError(404, 'SCHEMA_NOT_FOUND', message)
  if (status === 409) throw new HttpError(409, 'INCOMPATIBLE_SCHEMA', message)
  throw status < 500
    ? new HttpError(400, 'INVALID_REQUEST', message)
    : new HttpError(503, 'SCHEMA_REGISTRY_UNAVAILABLE', message)
}
