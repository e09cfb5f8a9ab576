/** Lets nodes exchange extension requests with nodes of earlier releases, which know only their legacy forms. */
import { ApiKey, apis, ErrorCode, toLegacyForm } from '@kavka/protocol'
import type { ConvertedRequest } from '@kavka/protocol'
import { apiError } from './metadata/decision.ts'
import { FormatLevel } from './metadata/features/format-level.ts'
import { EXTENSION_APIS_FEATURE } from './metadata/features/readable-parts.ts'
import type { ControllerRegistration } from './metadata/image.ts'
import type { ControllerChannel, ControllerReply, ControllerRequest } from './ports.ts'

/** These APIs wait for finalization, because any controller can be rolled back to 0.4.0 until then. */
const SINCE_LEVEL_5: ReadonlySet<number> = new Set([ApiKey.ReportReplicaLogs, ApiKey.ReserveSchemaIds])

/** `leader` returns the registration of the active controller, if this node has it. */
export function withLegacyForms(
  channel: ControllerChannel,
  leader: () => ControllerRegistration | undefined,
  formatLevel: () => number,
): ControllerChannel {
  return {
    openSession: (session, onClosed) => channel.openSession(session, onClosed),
    request(request, timeoutMs) {
      const send = (sent: ControllerRequest): Promise<ControllerReply> => channel.request(sent, timeoutMs)
      const api = apis.get(request.apiKey)
      if (api?.isExtension !== true) return send(request)
      const controller = leader()
      const isKnown = SINCE_LEVEL_5.has(api.key)
        ? formatLevel() >= FormatLevel.V0_5
        : controller?.features.has(EXTENSION_APIS_FEATURE.name) === true
      if (isKnown) return send(request)
      const legacy = toLegacyForm(api.key, request.body as object)
      if (legacy !== null) return sendConverted(request, legacy, send)
      if (controller === undefined) return send(request)
      const message = `Controller ${controller.id} runs a version without ${api.name}: upgrade all nodes first.`
      return Promise.resolve({ kind: 'answered', body: apiError(ErrorCode.UNSUPPORTED_VERSION, message) })
    },
  }
}

export async function sendConverted(
  request: ControllerRequest,
  converted: ConvertedRequest,
  send: (request: ControllerRequest) => Promise<ControllerReply>,
): Promise<ControllerReply> {
  const reply = await send({
    ...request,
    apiKey: converted.api.key,
    apiVersion: converted.apiVersion,
    body: converted.body,
  })
  return reply.kind === 'answered' ? { ...reply, body: converted.convertResponse(reply.body as object) } : reply
}
