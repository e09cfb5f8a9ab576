import type { Encodable } from '@kavka/protocol'
import type { RequestContext } from '@kavka/network'
import type { May, Permission } from '../security/permission.ts'

/** `no-response` is for acks=0. `close` closes the connection where the protocol cannot report the error otherwise. */
export type HandlerResult<Response> = Outcome<Response> & {
  /** The time that threads spent on a Produce request. It counts toward the client's request quota. */
  readonly threadMs?: number
}

type Outcome<Response> =
  | {
      readonly kind: 'response'
      readonly body: Encodable<Response>
      /** Called once the response has been handed to the kernel. Never called if the write fails. */
      readonly sent?: () => void
      /** The error codes in the body other than NONE. If absent, the body is scanned for them. */
      readonly errorCodes?: readonly number[]
    }
  | { readonly kind: 'no-response' }
  | { readonly kind: 'close'; readonly reason: string }

/**
 * The handler of one API. `Asked` lists the permissions that the handler checks for individual resources in a request.
 */
export interface ApiHandler<Request, Response, Services, Asked extends Permission = never> {
  readonly apiKey: number
  /** The supported versions, inclusive. They must be within the codec's range. */
  readonly versions: readonly [min: number, max: number]
  /** If false, the API is served but omitted from the ApiVersions response. */
  isAdvertised?(services: Services): boolean
  readonly access?: RequestAccess<Request, Response>
  handle(
    request: Request,
    context: RequestContext,
    services: Services,
    may: May<Asked>,
  ): HandlerResult<Response> | Promise<HandlerResult<Response>>
}

export type Need = readonly [Permission, name: string]

export interface RequestAccess<Request, Response> {
  /** All are required. The first missing permission determines the error code. */
  needs(request: Request, context: RequestContext): readonly Need[]
  refused(errorCode: number, request: Request, context: RequestContext): Encodable<Response>
}
