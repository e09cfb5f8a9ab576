/**
 * Frame encoding: int32 length, header, body. Flexible versions use request header v2 and response header v1.
 * ApiVersions always uses response header v0, so that a client can parse the response before it has negotiated versions
 * (KIP-511).
 */
import { apis, ApiKey } from './apis.ts'
import type { ApiDescription } from './apis.ts'
import { ErrorCode } from './error-codes.ts'
import { requestHeaderCodec, responseHeaderCodec } from './gen/headers.ts'
import { DecodeError } from './wire/errors.ts'
import type { Encodable, MessageCodec } from './wire/codec.ts'
import { Reader } from './wire/reader.ts'
import type { UnknownTag } from './wire/unknown-tags.ts'
import { Writer } from './wire/writer.ts'

/** Size of the length prefix. The length excludes the prefix itself. */
export const FRAME_LENGTH_BYTES = 4

/** A decoded request header, with a reader positioned at the body. */
export interface RequestHead {
  readonly apiKey: number
  readonly apiVersion: number
  readonly correlationId: number
  /** Kafka treats null and the empty string alike; the decoder preserves the difference. */
  readonly clientId: string | null
  readonly brokerProof: Buffer | null
  readonly clientRole: number
  readonly unknownTags?: readonly UnknownTag[]
  /** Null if the API key is unknown, in which case the connection is closed. */
  readonly api: ApiDescription | null
  /**
   * If false, the body must not be read. An ApiVersions request then gets a v0 response with UNSUPPORTED_VERSION; for
   * any other API, the connection is closed.
   */
  readonly versionSupported: boolean
  readonly body: Reader
}

/** Returns the request header version (1 or 2) for an API version. */
export function requestHeaderVersion(
  { flexibleFrom }: Pick<ApiDescription, 'flexibleFrom'>,
  apiVersion: number,
): number {
  return flexibleFrom !== null && apiVersion >= flexibleFrom ? 2 : 1
}

/** Returns the response header version (0 or 1) for an API version. */
export function responseHeaderVersion(codec: MessageCodec<unknown>, apiVersion: number): number {
  return codec.apiKey === ApiKey.ApiVersions ? 0 : requestHeaderVersion(codec, apiVersion) - 1
}

/**
 * Decodes a request header. `frame` excludes the length prefix. Throws DecodeError. An unknown API or version is not an
 * error here, because the fields before the client ID have the same position in every header version.
 */
export function decodeRequestHeader(frame: Buffer): RequestHead {
  const body = new Reader(frame)
  body.messageName = 'RequestHeader'
  if (frame.length < 8) body.fail('frame without a header')
  const apiKey = frame.readInt16BE(0)
  const apiVersion = frame.readInt16BE(2)
  const api = apis.get(apiKey) ?? null
  const versionSupported = api !== null && apiVersion >= api.versions[0] && apiVersion <= api.versions[1]
  const headerVersion = api === null ? 1 : requestHeaderVersion(api, apiVersion)
  const { correlationId, clientId, brokerProof, clientRole, unknownTags } = requestHeaderCodec.decode(
    body,
    headerVersion,
  )
  const head = { apiKey, apiVersion, correlationId, clientId, brokerProof, clientRole, api, versionSupported, body }
  return unknownTags === undefined ? head : { ...head, unknownTags }
}

/** Decodes a body that must fill the rest of the frame. Throws DecodeError if it is malformed or has trailing bytes. */
export function decodeBody<T>(codec: MessageCodec<T>, body: Reader, version: number): T {
  const message = codec.decode(body, version)
  if (body.remaining > 0) body.fail(`${body.remaining} bytes after the end`)
  return message
}

export interface RequestToEncode<T> {
  readonly codec: MessageCodec<T>
  readonly apiVersion: number
  readonly correlationId: number
  readonly clientId: string | null
  readonly request: Encodable<T>
  readonly brokerProof?: Buffer | null
  readonly clientRole?: number | undefined
  readonly unknownHeaderTags?: readonly UnknownTag[]
}

/** Encodes a request frame, including the length prefix, as buffers for a vectored write. */
export function encodeRequestFrame<T>(options: RequestToEncode<T>): Buffer[] {
  const { codec, apiVersion, correlationId, clientId, brokerProof, clientRole, request, unknownHeaderTags } = options
  const header = {
    requestApiKey: codec.apiKey,
    requestApiVersion: apiVersion,
    correlationId,
    clientId,
    brokerProof,
    clientRole,
  }
  const tagged = unknownHeaderTags === undefined ? header : { ...header, unknownTags: unknownHeaderTags }
  const writer = new Writer()
  writer.int32(0)
  requestHeaderCodec.encode(writer, tagged, requestHeaderVersion(codec, apiVersion))
  codec.encode(writer, request, apiVersion)
  return finishFrame(writer)
}

export interface ResponseToEncode<T> {
  readonly codec: MessageCodec<T>
  readonly apiVersion: number
  readonly correlationId: number
  readonly response: Encodable<T>
  readonly unknownHeaderTags?: readonly UnknownTag[]
}

/** Encodes a response frame, including the length prefix. Large byte fields (records) are referenced, not copied. */
export function encodeResponseFrame<T>(options: ResponseToEncode<T>): Buffer[] {
  const { codec, apiVersion, correlationId, response, unknownHeaderTags } = options
  const header = unknownHeaderTags === undefined ? { correlationId } : { correlationId, unknownTags: unknownHeaderTags }
  const writer = new Writer()
  writer.int32(0)
  responseHeaderCodec.encode(writer, header, responseHeaderVersion(codec, apiVersion))
  codec.encode(writer, response, apiVersion)
  return finishFrame(writer)
}

function finishFrame(writer: Writer): Buffer[] {
  writer.patchInt32(0, writer.size - FRAME_LENGTH_BYTES)
  return writer.toBuffers()
}

export interface DecodedResponse<T> {
  readonly correlationId: number
  readonly response: T
  readonly unknownTags?: readonly UnknownTag[]
}

/**
 * Decodes a response to a request of the given API and version. `frame` excludes the length prefix. An ApiVersions
 * response with UNSUPPORTED_VERSION is always encoded as v0, regardless of the request version.
 */
export function decodeResponse<T>(
  codec: MessageCodec<T>,
  apiVersion: number,
  frame: Buffer | Reader,
): DecodedResponse<T> {
  const reader = Buffer.isBuffer(frame) ? new Reader(frame) : frame
  const isApiVersions = codec.apiKey === ApiKey.ApiVersions
  const { correlationId, unknownTags } = responseHeaderCodec.decode(reader, responseHeaderVersion(codec, apiVersion))
  const response = decodeBody(codec, reader, isApiVersions ? apiVersionsVersion(reader, apiVersion) : apiVersion)
  return unknownTags === undefined ? { correlationId, response } : { correlationId, response, unknownTags }
}

function apiVersionsVersion(reader: Reader, requested: number): number {
  if (reader.remaining < 2) throw new DecodeError('empty', { message: 'ApiVersionsResponse', offset: reader.offset })
  return reader.buffer.readInt16BE(reader.offset) === ErrorCode.UNSUPPORTED_VERSION ? 0 : requested
}
