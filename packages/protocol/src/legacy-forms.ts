/**
 * Everything that earlier releases send in place of the extension APIs. Release 0.3.0 puts JSON or text in unknown
 * tagged fields of Kafka's requests (KIP-482), which other brokers ignore, and the host ID in a feature name. The forms
 * exist only for old CLIs and links and for rolling upgrades, so a new API needs none.
 */
import { ApiKey, apis } from './apis.ts'
import type { ApiDescription, ApiMessages, ApiName } from './apis.ts'
import { ClientRole } from './client-role.ts'
import { ErrorCode } from './error-codes.ts'
import type { DeleteTopicsResponse, ListTrashResponse } from './gen/index.ts'
import { ZERO_UUID } from './ids.ts'
import { LINK_CLIENT_ID, SOURCE_CLIENT_ID_PREFIX } from './link-reports.ts'
import { isWellFormedCommand, placementCommandIn, placementRequest } from './placement-commands.ts'
import type { PlacementCommand } from './placement-commands.ts'
import { NO_RESERVATION, reservationSetting } from './schema-id-reservation.ts'
import { updateTrashRequest } from './trash-messages.ts'
import type { TrashNote } from './trash-messages.ts'
import type { Encodable, MessageCodec } from './wire/codec.ts'
import { Reader } from './wire/reader.ts'
import { UNBOUNDED_TAG, UNKNOWN_TAG_BYTES_MAX } from './wire/unknown-tags.ts'
import type { UnknownTag } from './wire/unknown-tags.ts'
import { Writer } from './wire/writer.ts'

const Tag = { proof: 10_000, delegation: 10_001, report: 10_002, call: UNBOUNDED_TAG, placement: 10_010, trash: 10_020 }
/** Limits the JSON that any client can make the controller parse. */
const TRASH_REQUEST_BYTES_MAX = 4_096
const TRASH_PIECE_BYTES_MAX = UNKNOWN_TAG_BYTES_MAX / 2
const HOST_FEATURE_PREFIX = 'kavka.host.'
const SOFTWARE = { clientSoftwareName: 'kavka-broker', clientSoftwareVersion: '1' }
const UNSUPPORTED = { errorCode: ErrorCode.UNSUPPORTED_VERSION }

type RequestOf<Name extends ApiName> = ApiMessages[Name]['request']
type ResponseOf<Name extends ApiName> = ApiMessages[Name]['response']
type Tagged = { readonly unknownTags?: readonly UnknownTag[] }

/** Converts version 0 of an extension API to the Kafka API that carried it, and back. */
interface Form<Name extends ApiName, Carrier extends ApiName> {
  toRequest(request: RequestOf<Name>): Encodable<RequestOf<Carrier>>
  /** Returns null or throws unless the request is in this form. */
  fromRequest(request: RequestOf<Carrier>, isFromNode: boolean): Encodable<RequestOf<Name>> | null
  toResponse(response: ResponseOf<Name>): Encodable<ResponseOf<Carrier>>
  fromResponse(response: ResponseOf<Carrier>): Encodable<ResponseOf<Name>>
}

const forms = [
  form('DescribeReport', 'DescribeCluster', 0, {
    toRequest: ({ kind, query }) => tagged(Tag.report, `[${JSON.stringify(kind)},${query.toString()}]`),
    fromRequest(request) {
      const [kind, query] = jsonIn(request, Tag.report) as [string, unknown]
      return { kind, query: Buffer.from(JSON.stringify(query ?? null)) }
    },
    toResponse: ({ report, ...error }) => ({ ...error, ...(report && tagged(Tag.report, report)) }),
    fromResponse: (response) => ({ ...errorIn(response), report: dataIn(response, Tag.report) }),
  }),
  form('AlterPlacement', 'AlterPartitionReassignments', 0, {
    toRequest: (request) => ({
      timeoutMs: request.timeoutMs,
      ...tagged(Tag.placement, JSON.stringify(placementCommandIn(request), withoutAbsent)),
    }),
    fromRequest(request) {
      if (dataIn(request, Tag.placement) === null) return null
      // The controller rejects a request without a command.
      const command = attempt(() => jsonIn(request, Tag.placement) as PlacementCommand)
      return attempt(() => (isWellFormedCommand(command!) ? placementRequest(command!) : null)) ?? {}
    },
    toResponse({ operationId, ...error }) {
      const result = JSON.stringify({ operationId: operationId < 0 ? null : operationId })
      return error.errorCode === ErrorCode.NONE ? tagged(Tag.placement, result) : error
    },
    fromResponse(response) {
      if (response.errorCode !== ErrorCode.NONE) return errorIn(response)
      const result = jsonIn(response, Tag.placement) as { operationId: number | null } | null
      return result === null ? UNSUPPORTED : { operationId: result.operationId ?? -1 }
    },
  }),
  form('ListTrash', 'DeleteTopics', 6, {
    ...trashRequestForm('list'),
    toResponse({ retentionMs, outdatedNodeId: id, topics, ...error }) {
      const listing = { retentionMs, outdatedNodeId: id < 0 ? null : id, topics }
      return trashResponse(error, error.errorCode === ErrorCode.NONE ? listing : null)
    },
    fromResponse(response) {
      const listing = trashResult(response) as Partial<ListTrashResponse>
      return { ...listing, outdatedNodeId: listing.outdatedNodeId ?? -1 }
    },
  }),
  form('RestoreTopic', 'DeleteTopics', 6, {
    ...trashRequestForm('restore'),
    toResponse: ({ restoredTopicId, ...error }) =>
      trashResponse(error, restoredTopicId === ZERO_UUID ? null : { restoredTopicId }),
    fromResponse: trashResult,
  }),
  form('PurgeTopic', 'DeleteTopics', 6, {
    ...trashRequestForm('purge'),
    toResponse: (error) => trashResponse(error, null),
    fromResponse: trashResult,
  }),
  form('UpdateTrash', 'DeleteTopics', 6, {
    toRequest: ({ reports, outcomes }) =>
      trashRequest([
        ...reports.map((report) => ({ kind: 'trash-report', ...report, lostReplicas: [] })),
        ...outcomes.map((outcome) => ({ kind: 'trash-outcome', ...outcome })),
      ]),
    fromRequest: ({ topics }, isFromNode) =>
      isFromNode ? updateTrashRequest(JSON.parse(trashContent(topics).toString()) as TrashNote[]) : null,
    toResponse: (error) => trashResponse(error, null),
    fromResponse: trashResult,
  }),
  form('DelegateConnection', 'ApiVersions', 3, {
    toRequest: ({ userName, legacyUserName, host, listener, securityProtocol }) => ({
      ...SOFTWARE,
      ...tagged(Tag.delegation, JSON.stringify([userName, legacyUserName, host, listener, securityProtocol])),
    }),
    fromRequest(request) {
      const [userName, legacyUserName, host, listener, securityProtocol] = jsonIn(request, Tag.delegation) as string[]
      return { userName, legacyUserName, host, listener, securityProtocol }
    },
    toResponse: (error) => (error.errorCode === ErrorCode.NONE ? tagged(Tag.delegation, '') : error),
    fromResponse: (response) => (dataIn(response, Tag.delegation) === null ? UNSUPPORTED : {}),
  }),
  // The reply of a service follows a line whose content the caller does not read.
  form('CallService', 'ApiVersions', 3, {
    toRequest: ({ service, payload }) => ({ ...SOFTWARE, ...serviceCall(service, payload) }),
    fromRequest: serviceCallIn,
    toResponse: ({ payload }) => (payload === null ? {} : serviceCall('', payload)),
    fromResponse: (response) => ({ payload: serviceCallIn(response)?.payload ?? null }),
  }),
  form('ReportReplicaLogs', 'AssignReplicasToDirs', 0, {
    toRequest: (request) => request,
    fromRequest: (request) => request,
    toResponse: (response) => response,
    fromResponse: ({ errorCode }) => ({ errorCode }),
  }),
  form('ReserveSchemaIds', 'IncrementalAlterConfigs', 1, {
    toRequest(request) {
      const { name, value, ...resource } = reservationSetting({ ...NO_RESERVATION, ...request })
      return { resources: [{ ...resource, configs: [{ name, value }] }] }
    },
    // The controller accepts the setting at every format level, so this request is never converted back.
    fromRequest: () => null,
    toResponse: (error) => ({ responses: [error] }),
    fromResponse: ({ responses }) => errorIn(responses[0]!),
  }),
]

/** A request that was converted to another API, with the conversion of that API's response. */
export interface ConvertedRequest {
  readonly api: ApiDescription
  /** The lowest version that can carry the request. */
  readonly apiVersion: number
  readonly body: object
  convertResponse(response: object): object
}

/** Returns null without a legacy form. The response is UNSUPPORTED_VERSION if the receiver ignores the form. */
export function toLegacyForm(apiKey: number, request: object): ConvertedRequest | null {
  const found = forms.find(({ api }) => api.key === apiKey)
  if (found === undefined) return null
  const { api, carrier, version, convert } = found
  return {
    api: carrier,
    apiVersion: version,
    body: complete(carrier.requestCodec, convert.toRequest(complete(api.requestCodec, request)), version),
    convertResponse: (response) =>
      complete(api.responseCodec, convert.fromResponse(complete(carrier.responseCodec, response, version))),
  }
}

/** Returns the extension request that a Kafka request carries, or null. */
export function fromLegacyForm(apiKey: number, request: object, isFromNode: boolean): ConvertedRequest | null {
  for (const { api, carrier, convert } of forms) {
    if (carrier.key !== apiKey || !hasLegacyFields(request)) continue
    const body = attempt(() => {
      const fields = convert.fromRequest(request as never, isFromNode)
      return fields && complete(api.requestCodec, fields)
    })
    const convertResponse = (response: object): object => convert.toResponse(complete(api.responseCodec, response))
    if (body !== null) return { api, apiVersion: 0, body, convertResponse }
  }
  return null
}

/** Releases 0.3.0 and 0.4.0, which both name themselves 0.3.0, declare their role only by their client ID. */
export function legacyClientRole(
  clientId: string,
  software: { readonly name: string; readonly version: string },
): number {
  if (software.name !== 'kavka' || software.version !== '0.3.0') return ClientRole.APPLICATION
  if (clientId === 'kavka-console') return ClientRole.CONSOLE
  if (clientId === LINK_CLIENT_ID) return ClientRole.LOCAL_LINK
  return clientId.startsWith(SOURCE_CLIENT_ID_PREFIX) ? ClientRole.REMOTE_LINK : ClientRole.APPLICATION
}

/** Version 0.3.0 reads and sends the broker proof in the request body, not in the header. */
export function withLegacyProof<Body extends object>(request: Body, proof: Buffer): Body {
  return { ...request, unknownTags: [{ tag: Tag.proof, data: proof }, ...((request as Tagged).unknownTags ?? [])] }
}

export function legacyProofIn(request: object): Buffer | null {
  return dataIn(request, Tag.proof)
}

/**
 * Version 0.3.0 reads a broker's host ID from a supported feature of its registration. The metadata log keeps that
 * form, because such a node drops unknown fields when it writes a snapshot.
 */
export function legacyHostFeatures(hostId: number | undefined): { name: string; min: number; max: number }[] {
  return hostId === undefined ? [] : [{ name: `${HOST_FEATURE_PREFIX}${hostId}`, min: 0, max: 1 }]
}

export function splitLegacyHost<Feature extends { readonly name: string }>(
  all: readonly Feature[],
): { features: readonly Feature[]; hostId?: number } {
  const host = all.find(({ name }) => name.startsWith(HOST_FEATURE_PREFIX))
  const features = all.filter((feature) => feature !== host)
  return host === undefined ? { features } : { features, hostId: Number(host.name.slice(HOST_FEATURE_PREFIX.length)) }
}

function form<Name extends ApiName, Carrier extends ApiName>(
  name: Name,
  carrier: Carrier,
  version: number,
  convert: Form<Name, Carrier>,
): { api: ApiDescription; carrier: ApiDescription; version: number; convert: Form<never, never> } {
  return { api: apis.get(ApiKey[name])!, carrier: apis.get(ApiKey[carrier])!, version, convert: convert as never }
}

/** Adds the defaults of omitted fields, and throws if a value does not have the type of its field. */
function complete(codec: MessageCodec<unknown>, message: object, version = 0): never {
  const writer = new Writer()
  codec.encode(writer, message as never, version)
  const reader = new Reader(writer.toBuffer())
  reader.messageName = codec.name
  return codec.decode(reader, version) as never
}

function attempt<Value>(parse: () => Value): Value | null {
  try {
    return parse()
  } catch {
    return null
  }
}

function hasLegacyFields(request: Tagged & { readonly topics?: Tagged[]; readonly replicaLogs?: object[] }): boolean {
  return (request.unknownTags ?? request.topics?.[0]?.unknownTags ?? request.replicaLogs?.[0]) !== undefined
}

function tagged(tag: number, data: Buffer | string): Required<Tagged> {
  return { unknownTags: [{ tag, data: typeof data === 'string' ? Buffer.from(data) : data }] }
}

function dataIn({ unknownTags }: Tagged, wanted: number): Buffer | null {
  return unknownTags?.find(({ tag }) => tag === wanted)?.data ?? null
}

function jsonIn(message: Tagged, tag: number): unknown {
  return JSON.parse(dataIn(message, tag)?.toString() ?? 'null')
}

function errorIn({ errorCode, errorMessage }: { errorCode: number; errorMessage: string | null }) {
  return { errorCode, errorMessage }
}

/** A placement command leaves out the optional fields that it does not use. */
function withoutAbsent(key: string, value: unknown): unknown {
  return (key === 'rebuild' && value === null) || (key === 'operationId' && value === -1) ? undefined : value
}

function serviceCall(service: string, payload: Buffer): Tagged {
  return tagged(Tag.call, Buffer.concat([Buffer.from(`${service}\n`), payload]))
}

function serviceCallIn(message: Tagged): { service: string; payload: Buffer } | null {
  const data = dataIn(message, Tag.call)
  const end = data?.indexOf('\n') ?? -1
  return data === null || end < 0 ? null : { service: data.toString('utf8', 0, end), payload: data.subarray(end + 1) }
}

function trashRequestForm(kind: string) {
  return {
    toRequest: (request: object) => trashRequest({ kind, ...request }),
    fromRequest({ topics }: RequestOf<'DeleteTopics'>): object | null {
      const content = trashContent(topics)
      if (content.length > TRASH_REQUEST_BYTES_MAX) return null
      const request = JSON.parse(content.toString()) as { kind: string }
      return request.kind === kind ? request : null
    },
  }
}

function trashRequest(content: object) {
  return { topics: trashPieces(content), timeoutMs: 30_000 }
}

function trashResponse(error: { errorCode: number }, content: object | null) {
  return { responses: trashPieces(content).map((piece) => ({ ...piece, ...error })) }
}

/** The JSON is split over topic entries that have neither a name nor an ID. */
function trashPieces(content: object | null) {
  const bytes = Buffer.from(JSON.stringify(content))
  return Array.from({ length: Math.ceil(bytes.length / TRASH_PIECE_BYTES_MAX) }, (_, index) => ({
    name: null,
    topicId: ZERO_UUID,
    ...tagged(Tag.trash, bytes.subarray(index * TRASH_PIECE_BYTES_MAX, (index + 1) * TRASH_PIECE_BYTES_MAX)),
  }))
}

function trashContent(entries: readonly Tagged[]): Buffer {
  return Buffer.concat(entries.flatMap((entry) => dataIn(entry, Tag.trash) ?? []))
}

function trashResult({ responses }: DeleteTopicsResponse): object {
  const [first] = responses
  const content = trashContent(responses).toString()
  // A cluster without a trash rejects the entry, and may echo the request. One with a trash returns `null` on errors.
  if (first === undefined || (first.errorCode === ErrorCode.INVALID_REQUEST && content !== 'null')) return UNSUPPORTED
  return { ...(first.errorCode === ErrorCode.NONE ? (JSON.parse(content) as object) : null), ...errorIn(first) }
}
