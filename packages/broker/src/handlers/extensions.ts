/**
 * The handlers of Kavka's own APIs, which `schema/extensions/` in the protocol package describes. The dispatcher
 * accepts those with the `cluster-action` flag only from other brokers.
 */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { AlterPlacementRequest, ApiMessages, ExtensionApiName } from '@kavka/protocol'
import type { AnyApiHandler } from './api-table.ts'
import { FORWARD_TIMEOUT_MS, forwardedHandler } from './forwarded/forwarded.ts'
import type { ApiHandler } from './handler.ts'
import type { BrokerServices, NodeServices, ReportPermission } from './services.ts'

export type ExtensionHandler<Name extends ExtensionApiName> = ApiHandler<
  ApiMessages[Name]['request'],
  ApiMessages[Name]['response'],
  BrokerServices,
  ReportPermission
>

const describeReport: ExtensionHandler<'DescribeReport'> = {
  apiKey: ApiKey.DescribeReport,
  versions: [0, 0],
  handle: async (request, _context, { reports }, may) => ({
    kind: 'response',
    body: await reports.respond(request, may),
  }),
}

/** The dispatcher has already changed the identity of the connection, which only it can reach. */
const delegateConnection: ExtensionHandler<'DelegateConnection'> = {
  apiKey: ApiKey.DelegateConnection,
  versions: [0, 0],
  handle: () => ({ kind: 'response', body: {} }),
}

const callService: ExtensionHandler<'CallService'> = {
  apiKey: ApiKey.CallService,
  versions: [0, 0],
  async handle({ service, payload }, { connectionEnd }, { peerServices }) {
    const ended = new AbortController()
    connectionEnd?.on('peer-call', () => ended.abort())
    return { kind: 'response', body: { payload: await peerServices.get(service)?.(payload, ended.signal) } }
  },
}

const readReplicaBatches: ExtensionHandler<'ReadReplicaBatches'> = {
  apiKey: ApiKey.ReadReplicaBatches,
  versions: [0, 0],
  async handle(request, _context, services) {
    const result = await services.readReplicaBatches(request)
    return {
      kind: 'response',
      body: result.kind === 'unknown' ? { errorCode: ErrorCode.REPLICA_NOT_AVAILABLE } : result,
    }
  },
}

export const forwardedExtensionHandlers: readonly AnyApiHandler<NodeServices>[] = [
  forwardedHandler<AlterPlacementRequest, unknown>({
    apiKey: ApiKey.AlterPlacement,
    versions: [0, 0],
    timeoutMs: (request) => request.timeoutMs,
  }),
  ...[ApiKey.ListTrash, ApiKey.RestoreTopic, ApiKey.PurgeTopic].map((apiKey) =>
    forwardedHandler({ apiKey, versions: [0, 0], timeoutMs: () => FORWARD_TIMEOUT_MS }),
  ),
]

export const brokerExtensionHandlers: readonly AnyApiHandler<BrokerServices>[] = [
  describeReport,
  delegateConnection,
  callService,
  readReplicaBatches,
]
