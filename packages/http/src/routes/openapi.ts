/** Generates the OpenAPI 3.1 document from route declarations. */
import * as z from 'zod'
import { errorBodySchema } from '../http-error.ts'
import { isWrite } from './route.ts'
import type { RouteDeclaration } from './route.ts'

/** A route without its handler. */
export type DescribedRoute = RouteDeclaration & { readonly isPublic?: boolean } & (
    | { readonly kind: 'json'; readonly response: z.ZodType; readonly status?: number }
    | { readonly kind: 'events'; readonly event: z.ZodType }
    | { readonly kind: 'download'; readonly contentTypes: readonly string[] }
  )

const EVENTS_DESCRIPTION =
  'Server-sent events. The schema describes the data of each message. The stream closes with an `end` event, or with a `failure` event whose data is an error.'

/** The caller adds `servers`, which depends on the request. */
export function openApiDocument(routes: readonly DescribedRoute[], version: string): Record<string, unknown> {
  const paths: Record<string, Record<string, object>> = {}
  for (const route of routes) {
    const operations = (paths[route.path.replaceAll(/:(\w+)/g, '{$1}')] ??= {})
    operations[route.method.toLowerCase()] = operationOf(route)
  }
  return {
    openapi: '3.1.0',
    info: { title: 'Kavka HTTP API', version },
    security: [{ password: [] }, { token: [] }, { certificate: [] }],
    paths,
    components: {
      schemas: { Error: schemaOf(errorBodySchema, 'output') },
      securitySchemes: {
        password: { type: 'http', scheme: 'basic', description: 'A SCRAM or PLAIN user of the cluster' },
        token: { type: 'http', scheme: 'bearer', bearerFormat: 'JWT' },
        certificate: { type: 'mutualTLS' },
      },
    },
  }
}

function operationOf(route: DescribedRoute): object {
  const { summary, body, path, isPublic = false } = route
  const error = { 'application/json': { schema: { $ref: '#/components/schemas/Error' } } }
  return {
    summary,
    tags: [path.split('/')[1]],
    'x-writes': isWrite(route),
    ...(isPublic ? { security: [] } : {}),
    parameters: [...pathParameters(route), ...queryParameters(route)],
    ...(body === undefined
      ? {}
      : { requestBody: { required: true, content: { 'application/json': { schema: schemaOf(body, 'input') } } } }),
    responses: { ...successOf(route), default: { description: 'An error', content: error } },
  }
}

function successOf(route: DescribedRoute): object {
  switch (route.kind) {
    case 'json': {
      const content = { 'application/json': { schema: schemaOf(route.response, 'output') } }
      return { [route.status ?? 200]: { description: 'Success', content } }
    }
    case 'events': {
      const content = { 'text/event-stream': { schema: schemaOf(route.event, 'output') } }
      return { 200: { description: EVENTS_DESCRIPTION, content } }
    }
    case 'download':
      return {
        200: { description: 'A file', content: Object.fromEntries(route.contentTypes.map((type) => [type, {}])) },
      }
  }
}

function pathParameters({ path, params }: RouteDeclaration): readonly object[] {
  const { properties = {} } = params === undefined ? {} : schemaOf(params, 'input')
  return Array.from(path.matchAll(/:(\w+)/g), ([, name]) => ({
    name,
    in: 'path',
    required: true,
    schema: properties[name!] ?? { type: 'string' },
  }))
}

function queryParameters({ query }: RouteDeclaration): readonly object[] {
  if (query === undefined) return []
  const { properties = {}, required = [] } = schemaOf(query, 'input')
  return Object.entries(properties).map(([name, schema]) => ({
    name,
    in: 'query',
    required: required.includes(name),
    schema,
  }))
}

export function schemaOf(type: z.ZodType, io: 'input' | 'output'): z.core.JSONSchema.BaseSchema {
  const { $schema: _dialect, ...schema } = z.toJSONSchema(type, { io, unrepresentable: 'any' })
  return schema
}
