/** The console as an `HttpService`: its declared routes with their validation, its sessions and its web app. */
import type { Scheduler } from '@kavka/kernel'
import { pathPrefixOf } from '@kavka/network'
import type { HttpAnswer, HttpRequest } from '@kavka/network'
import * as z from 'zod'
import type { SessionOptions } from './access/authentication.ts'
import { sessionRoutes } from './access/session-routes.ts'
import type { HttpError } from './http-error.ts'
import { openApiDocument } from './routes/openapi.ts'
import { declaredJson, queryOf, validated } from './routes/request-input.ts'
import { API_ROOT, route } from './routes/route.ts'
import type { Route } from './routes/route.ts'
import type { ServiceContext, ServiceRoute } from './services/http-service.ts'
import { ServiceApi } from './services/service-api.ts'
import type { RoutePath, ServiceApiDeps, ServiceApiOptions } from './services/service-api.ts'
import { staticAnswer, staticPathOf } from './serving/static-files.ts'
import type { StaticFiles } from './serving/static-files.ts'
import { chunkStream, eventStream, jsonAnswer, slicedJsonAnswer } from './serving/streams.ts'

export interface HttpApiOptions extends SessionOptions, Omit<ServiceApiOptions, keyof typeof CONSOLE | 'sessions'> {
  readonly routes: readonly Route[]
  readonly files: StaticFiles
  readonly version: string
}

const CONSOLE = { title: 'console', settingsPrefix: 'kavka.console', corsOrigins: [], root: API_ROOT }

export class HttpApi {
  readonly #files: StaticFiles
  readonly #pipeline: ServiceApi

  constructor(options: HttpApiOptions, deps: ServiceApiDeps) {
    const sessions = sessionRoutes(options.readOnly, deps.scheduler)
    let document: Record<string, unknown> | null = null
    const declared: readonly Route[] = [
      route({
        method: 'GET',
        path: '/openapi.json',
        summary: 'Describe this API in OpenAPI 3.1',
        response: z.record(z.string(), z.unknown()),
        handle: ({ pathPrefix }) => ({
          ...(document ??= openApiDocument([...sessions, ...declared], options.version)),
          servers: [{ url: pathPrefix + API_ROOT }],
        }),
      }),
      ...options.routes,
    ]
    const routes = [...sessions, ...declared.map((one) => serviceRouteOf(one, deps.scheduler))]
    this.#files = options.files
    this.#pipeline = new ServiceApi({ routes, errorAnswer }, { ...options, ...CONSOLE, sessions: options }, deps)
  }

  get routes(): readonly RoutePath[] {
    return this.#pipeline.routes
  }

  /** Returns null if the request is for neither the API nor the web app. */
  async answer(request: HttpRequest): Promise<HttpAnswer | null> {
    const path = request.url.split('?', 1)[0]!
    if (path.startsWith('/api/')) return this.#pipeline.answer(request)
    const file = staticPathOf(this.#files, request, path)
    return file === null ? null : this.#pipeline.answer(request, staticAnswer(this.#files, file, request))
  }

  close(): Promise<void> {
    return this.#pipeline.close()
  }
}

function serviceRouteOf(declared: Route, scheduler: Scheduler): ServiceRoute {
  const handle = async (http: ServiceContext): Promise<HttpAnswer> => {
    const { params, query, body } = declared
    const context = {
      ...http,
      params: params && validated(params, http.params, 'path'),
      query: query && queryOf(query, http.query),
      body: body && validated(body, declaredJson(http.request, await http.readBody()), 'body'),
      pathPrefix: pathPrefixOf(http.request),
    }
    const streamDeps = { scheduler, signal: http.signal, errorOf: http.errorOf }
    switch (declared.kind) {
      case 'json':
        return slicedJsonAnswer(declared.status ?? 200, await declared.handle(context), scheduler)
      case 'events': {
        const events = await eventStream(declared.stream(context), streamDeps)
        return { status: 200, type: 'text/event-stream', body: events, headers: { 'x-accel-buffering': 'no' } }
      }
      case 'download': {
        const { contentType, fileName, chunks } = await declared.download(context)
        const headers = { 'content-disposition': `attachment; filename="${fileName.replaceAll(/[^\w.-]/g, '_')}"` }
        return { status: 200, type: contentType, body: await chunkStream(chunks, streamDeps), headers }
      }
    }
  }
  return { ...declared, isStream: declared.kind !== 'json', handle }
}

function errorAnswer({ status, code, message }: HttpError, request: HttpRequest): HttpAnswer {
  const hint = code === 'NOT_FOUND' ? `; see ${pathPrefixOf(request)}${API_ROOT}/openapi.json` : ''
  return jsonAnswer(status, { error: { code, message: message + hint } })
}
