/** The routes of the login page, which need no authentication. */
import type { Scheduler } from '@kavka/kernel'
import { principalText } from '@kavka/network'
import type { HttpAnswer, HttpRequest } from '@kavka/network'
import * as z from 'zod'
import { HttpError } from '../http-error.ts'
import { declaredJson, readBytes, validated } from '../routes/request-input.ts'
import type { RouteDeclaration } from '../routes/route.ts'
import { jsonAnswer } from '../serving/streams.ts'
import { checkCsrfToken } from './authentication.ts'
import type { Authentication, Caller } from './authentication.ts'

const sessionInfoSchema = z.object({
  principal: z.string().nullable().describe('Null if the request is not authenticated'),
  method: z.enum(['password', 'token', 'certificate', 'anonymous']).nullable(),
  methods: z.array(z.enum(['password', 'token', 'certificate'])).describe('The methods that this node accepts'),
  csrfToken: z.string().nullable().describe('For the X-CSRF-Token header of every request but GET'),
  readOnly: z.boolean(),
})

const credentialsSchema = z.union(
  [z.object({ username: z.string().min(1), password: z.string().min(1) }), z.object({ token: z.string().min(1) })],
  'expected a username and a password, or a token',
)

export type SessionInfo = z.infer<typeof sessionInfoSchema>

export interface SessionRoute extends RouteDeclaration {
  readonly kind: 'json'
  readonly isPublic: true
  readonly response: z.ZodType
  respond(request: HttpRequest, authentication: Authentication): Promise<HttpAnswer>
}

const LOGIN_LIMIT = { bytesMax: 16 * 1024, name: 'the limit for a login' }

export function sessionRoutes(readOnly: boolean, scheduler: Scheduler): readonly SessionRoute[] {
  const shared = { kind: 'json', path: '/session', isPublic: true, writes: false, response: sessionInfoSchema } as const
  const describe = ({ methods }: Authentication, caller: Caller | null, cookie?: string): HttpAnswer => {
    const info: SessionInfo = {
      principal: caller === null ? null : principalText(caller.principal),
      method: caller?.method ?? null,
      methods,
      csrfToken: caller?.csrfToken ?? null,
      readOnly,
    }
    return jsonAnswer(200, info, cookie === undefined ? {} : { 'set-cookie': cookie })
  }
  return [
    {
      ...shared,
      method: 'GET',
      summary: 'Describe the caller and the accepted authentication methods',
      respond: async (request, authentication) =>
        describe(authentication, await authentication.callerOf(request).catch(nullIfRejected)),
    },
    {
      ...shared,
      method: 'POST',
      summary: 'Log in and receive a session cookie',
      body: credentialsSchema,
      respond: async (request, authentication) => {
        const body = declaredJson(request, await readBytes(request, LOGIN_LIMIT, scheduler))
        const { caller, cookie } = await authentication.logIn(request, validated(credentialsSchema, body, 'body'))
        return describe(authentication, caller, cookie)
      },
    },
    {
      ...shared,
      method: 'DELETE',
      summary: 'Log out',
      respond: (request, authentication) => {
        const session = authentication.sessionOf(request)
        if (session !== null) checkCsrfToken(request, session)
        const cookie = authentication.logOut(request)
        return Promise.resolve(describe(authentication, authentication.implicitCallerOf(request), cookie))
      },
    },
  ]
}

function nullIfRejected(error: unknown): null {
  if (error instanceof HttpError && error.status === 401) return null
  throw error
}
