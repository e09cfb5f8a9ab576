/** Confluent's REST API as an HTTP service. */
import type { HttpAnswer, HttpError, ServiceContext, ServiceRoute } from '@kavka/http'
import type { CallerSession } from '../access/caller-session.ts'
import type { RegistryOptions } from '../registry-node.ts'
import type { RegistryCaller } from '../schema-registry.ts'
import { RegistryCode } from '../state/errors.ts'
import { BareText, RestRequest } from './rest-request.ts'
import type { RestRoute } from './rest-request.ts'
import { schemaRoutes } from './schema-routes.ts'
import { contextRoutes, settingRoutes } from './setting-routes.ts'
import { subjectRoutes } from './subject-routes.ts'

const MEDIA_TYPES = [
  'application/vnd.schemaregistry.v1+json',
  'application/vnd.schemaregistry+json',
  'application/json',
] as const

export function restRoutes(
  { clusterId, version }: RegistryOptions,
  sessionOf: (caller: RegistryCaller) => CallerSession,
): ServiceRoute[] {
  const clusters = { 'kafka-cluster': clusterId, 'schema-registry-cluster': 'schema-registry' }
  const inContext: readonly RestRoute[] = [
    ...subjectRoutes,
    ...schemaRoutes,
    ...settingRoutes,
    // Serializers ask for a topic's associations first, and use the topic name strategy if there are none.
    { method: 'GET', path: '/associations/resources/:namespace/:resource', handle: () => [] },
  ]
  const routes: readonly RestRoute[] = [
    ...inContext,
    ...contextRoutes,
    ...inContext.map((route) => ({ ...route, path: `/contexts/:urlContext${route.path}` })),
    { method: 'GET', path: '/', handle: () => ({}) },
    { method: 'GET', path: '/v1/metadata/id', handle: () => ({ scope: { path: [], clusters }, id: '' }) },
    { method: 'GET', path: '/v1/metadata/version', handle: () => ({ version, commitId: 'kavka' }) },
  ]
  return routes.map((route) => ({
    method: route.method,
    path: route.path,
    // Registering an existing schema changes nothing, so the store enforces read-only mode.
    writes: false,
    handle: (http) => answer(route, http, sessionOf({ principal: http.principal, host: http.clientHost })),
  }))
}

export function errorAnswer({ status, code, message }: HttpError, request: ServiceContext['request']): HttpAnswer {
  const errorCode = /^\d+$/.test(code) ? Number(code) : status === 403 ? RegistryCode.DENIED : status
  return { status, type: mediaTypeOf(request), body: JSON.stringify({ error_code: errorCode, message }) }
}

async function answer(route: RestRoute, http: ServiceContext, session: CallerSession): Promise<HttpAnswer> {
  const request = new RestRequest(http, session)
  const value = await route.handle(request)
  const body = value instanceof BareText ? value.text : value === undefined ? '' : JSON.stringify(value)
  return {
    status: value === undefined ? 204 : 200,
    type: mediaTypeOf(http.request),
    body,
    headers: request.responseHeaders,
  }
}

function mediaTypeOf(request: ServiceContext['request']): string {
  const accepted = request.header('accept') ?? ''
  return MEDIA_TYPES.find((type) => accepted.includes(type)) ?? MEDIA_TYPES[0]
}
