/** API version negotiation between this client and a broker. */
import { apis, ErrorCode } from '@kavka/protocol'
import type { ApiName, ApiVersionsResponse } from '@kavka/protocol'
import { UnsupportedVersionError } from '../errors.ts'
import { codecsOf } from './api.ts'

export interface VersionRange {
  readonly min: number
  readonly max: number
}

/** The API versions that a broker supports. */
export class ApiVersions {
  readonly response: ApiVersionsResponse
  /** False for Apache Kafka. */
  readonly hasExtensions: boolean
  readonly #ranges: ReadonlyMap<number, VersionRange>

  constructor(response: ApiVersionsResponse) {
    this.response = response
    this.hasExtensions = response.apiKeys.some(({ apiKey }) => apis.get(apiKey)?.isExtension)
    this.#ranges = new Map(
      response.apiKeys.map(({ apiKey, minVersion, maxVersion }) => [apiKey, { min: minVersion, max: maxVersion }]),
    )
  }

  /** Returns the broker's version range, or null if it does not support the API. */
  offered(apiKey: number): VersionRange | null {
    return this.#ranges.get(apiKey) ?? null
  }

  /** Returns the highest common version up to `versionMax`. Throws UnsupportedVersionError if there is none. */
  pick(name: ApiName, at: string, versionMax = Infinity): number {
    const { request } = codecsOf(name)
    const offered = this.offered(request.apiKey)
    if (offered === null) throw new UnsupportedVersionError(`${at} ${unsupportedApiText(name)}`)
    const version = Math.min(offered.max, request.versions[1], versionMax)
    if (version >= offered.min && version >= request.versions[0]) return version
    throw new UnsupportedVersionError(
      `${at} supports ${name} in versions ${offered.min} to ${offered.max}, this client in ${request.versions[0]} to ${Math.min(request.versions[1], versionMax)}`,
    )
  }
}

/** Brokers support Metadata and controllers do not, so a missing Metadata API indicates a controller port. */
function unsupportedApiText(name: ApiName): string {
  return name === 'Metadata'
    ? 'is a controller listener: use the port of a client listener'
    : `does not support ${name}`
}

/**
 * Returns the ApiVersions version to use for a retry after the broker rejected the requested version. Returns null if
 * there is no such version.
 */
export function apiVersionsToRetry(response: ApiVersionsResponse, asked: number): number | null {
  if (response.errorCode !== ErrorCode.UNSUPPORTED_VERSION || asked === 0) return null
  const { apiKey } = codecsOf('ApiVersions').request
  const offered = response.apiKeys.find((one) => one.apiKey === apiKey)
  return offered === undefined ? 0 : Math.min(offered.maxVersion, asked - 1)
}
