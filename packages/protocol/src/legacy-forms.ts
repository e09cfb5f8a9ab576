/**
 * Receives the forms in which a node of 0.7.0 sends extension requests to the controller while its metadata lacks the
 * controller's registration or the format level: JSON in unknown tagged fields of Kafka's requests (KIP-482).
 */
import { ApiKey, apis } from './apis.ts'
import type { ApiDescription, ApiMessages, ApiName } from './apis.ts'
import { ErrorCode } from './error-codes.ts'
import { ZERO_UUID } from './ids.ts'
import { isWellFormedCommand, placementRequest } from './placement-commands.ts'
import type { PlacementCommand } from './placement-commands.ts'
import { updateTrashRequest } from './trash-messages.ts'
import type { TrashNote } from './trash-messages.ts'
import type { Encodable, MessageCodec } from './wire/codec.ts'
import { Reader } from './wire/reader.ts'
import { UNKNOWN_TAG_BYTES_MAX } from './wire/unknown-tags.ts'
import type { UnknownTag } from './wire/unknown-tags.ts'
import { Writer } from './wire/writer.ts'

const Tag = { placement: 10_010, trash: 10_020 }
/** Limits the JSON that any client can make the controller parse. */
const TRASH_REQUEST_BYTES_MAX = 4_096
const TRASH_PIECE_BYTES_MAX = UNKNOWN_TAG_BYTES_MAX / 2
const HOST_FEATURE_PREFIX = 'kavka.host.'

type RequestOf<Name extends ApiName> = ApiMessages[Name]['request']
type ResponseOf<Name extends ApiName> = ApiMessages[Name]['response']
type Tagged = { readonly unknownTags?: readonly UnknownTag[] }

/** Converts the Kafka request that carries version 0 of an extension API, and the response to it. */
interface Form<Name extends ApiName, Carrier extends ApiName> {
  /** Returns null or throws unless the request is in this form. */
  fromRequest(request: RequestOf<Carrier>, isFromNode: boolean): Encodable<RequestOf<Name>> | null
  toResponse(response: ResponseOf<Name>): Encodable<ResponseOf<Carrier>>
}

const forms = [
  form('AlterPlacement', 'AlterPartitionReassignments', {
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
  }),
  form('ListTrash', 'DeleteTopics', {
    fromRequest: trashRequestOf('list'),
    toResponse({ retentionMs, outdatedNodeId: id, topics, ...error }) {
      const listing = { retentionMs, outdatedNodeId: id < 0 ? null : id, topics }
      return trashResponse(error, error.errorCode === ErrorCode.NONE ? listing : null)
    },
  }),
  form('RestoreTopic', 'DeleteTopics', {
    fromRequest: trashRequestOf('restore'),
    toResponse: ({ restoredTopicId, ...error }) =>
      trashResponse(error, restoredTopicId === ZERO_UUID ? null : { restoredTopicId }),
  }),
  form('PurgeTopic', 'DeleteTopics', {
    fromRequest: trashRequestOf('purge'),
    toResponse: (error) => trashResponse(error, null),
  }),
  form('UpdateTrash', 'DeleteTopics', {
    fromRequest: ({ topics }, isFromNode) =>
      isFromNode ? updateTrashRequest(JSON.parse(trashContent(topics).toString()) as TrashNote[]) : null,
    toResponse: (error) => trashResponse(error, null),
  }),
  form('ReportReplicaLogs', 'AssignReplicasToDirs', {
    fromRequest: (request) => request,
    toResponse: (response) => response,
  }),
]

/** Version 0 of an extension request, with the conversion of its response. */
interface ConvertedRequest {
  readonly apiKey: number
  readonly body: object
  convertResponse(response: object): object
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
    if (body !== null) return { apiKey: api.key, body, convertResponse }
  }
  return null
}

/** The metadata log stores a broker's host ID as a supported feature of its registration. */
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
  convert: Form<Name, Carrier>,
): { api: ApiDescription; carrier: ApiDescription; convert: Form<never, never> } {
  return { api: apis.get(ApiKey[name])!, carrier: apis.get(ApiKey[carrier])!, convert: convert as never }
}

/** Adds the defaults of omitted fields, and throws if a value does not have the type of its field. */
function complete(codec: MessageCodec<unknown>, message: object): never {
  const writer = new Writer()
  codec.encode(writer, message as never, 0)
  const reader = new Reader(writer.toBuffer())
  reader.messageName = codec.name
  return codec.decode(reader, 0) as never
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

function trashRequestOf(kind: string) {
  return ({ topics }: RequestOf<'DeleteTopics'>): object | null => {
    const content = trashContent(topics)
    if (content.length > TRASH_REQUEST_BYTES_MAX) return null
    const request = JSON.parse(content.toString()) as { kind: string }
    return request.kind === kind ? request : null
  }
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
