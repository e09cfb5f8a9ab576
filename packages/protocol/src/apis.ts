import { apiRows, FIRST_EXTENSION_KEY } from './gen/apis.ts'
import type { MessageCodec } from './wire/codec.ts'

export { ApiKey } from './gen/apis.ts'
export type { ExtensionApiName } from './gen/apis.ts'

/** The kind of listener that serves an API. */
export type ListenerKind = 'broker' | 'controller'

/** Describes one API. The request and response codecs support the same versions. */
export interface ApiDescription {
  readonly key: number
  readonly name: string
  readonly versions: readonly [number, number]
  /** The first version that uses request header v2 and, except for ApiVersions, response header v1. */
  readonly flexibleFrom: number | null
  readonly requestCodec: MessageCodec<unknown>
  readonly responseCodec: MessageCodec<unknown>
  readonly listeners: readonly ListenerKind[]
  /** True if a broker forwards the request to the active controller. */
  readonly forwardedToController: boolean
  /** True if the API requires the ClusterAction permission, which is meant for cluster nodes only. */
  readonly clusterAction: boolean
  /** True for Kavka's own APIs. ApiVersions lists them only on request. */
  readonly isExtension: boolean
  /** The last version is hidden unless unstable versions are enabled. */
  readonly latestVersionUnstable: boolean
}

type ApiRow = (typeof apiRows)[number]
type MessageOf<Codec> = Codec extends MessageCodec<infer Message> ? Message : never

/** `Fetch`, `ListOffsets` … */
export type ApiName = ApiRow['name']

/** The request and response types of every API, by API name. */
export type ApiMessages = {
  readonly [Row in ApiRow as Row['name']]: {
    readonly request: MessageOf<Row['requestCodec']>
    readonly response: MessageOf<Row['responseCodec']>
  }
}

/** Every API with at least one supported version, in ascending order of API key. */
export const apis: ReadonlyMap<number, ApiDescription> = new Map(apiRows.map((row) => [row.key, describe(row)]))

/** The APIs that Apache Kafka defines. */
export const standardApis: readonly ApiDescription[] = [...apis.values()].filter(({ isExtension }) => !isExtension)

function describe(row: (typeof apiRows)[number]): ApiDescription {
  const { key, name, listeners, forwardedToController, clusterAction, latestVersionUnstable } = row
  // The table is keyed by number, so the message types of a row are not known here; typed callers use the
  // codecs.
  const requestCodec = row.requestCodec as MessageCodec<unknown>
  const responseCodec = row.responseCodec as MessageCodec<unknown>
  const { versions, flexibleFrom } = requestCodec
  return {
    key,
    name,
    versions,
    flexibleFrom,
    requestCodec,
    responseCodec,
    listeners,
    forwardedToController,
    clusterAction,
    isExtension: key >= FIRST_EXTENSION_KEY,
    latestVersionUnstable,
  }
}
