/**
 * ApiVersions 0–5: lists the APIs of the listener and the features in the metadata (KIP-584). v3 adds the client
 * software name and version; malformed values return INVALID_REQUEST (KIP-511). Before v4, supported features with
 * minimum level 0 are omitted, because old Java clients fail on them. The dispatcher handles unknown versions. Produce
 * is advertised from v0 although v0–v2 are rejected, because librdkafka requires 0 in the range (KAFKA-18659). In v5,
 * the client names the cluster and node that it means to reach. If the address now belongs to another node,
 * REBOOTSTRAP_REQUIRED makes the client discard its metadata (KIP-1242).
 */
import { FORMAT_FEATURE } from '@kavka/controller'
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { ApiVersionsRequest, ApiVersionsResponse, Encodable } from '@kavka/protocol'
import { isClientSoftwareWord } from '@kavka/network'
import type { ApiHandler } from '../handler.ts'
import type { NodeServices } from '../services.ts'

const PRODUCE_VERSION_ADVERTISED_MIN = 0

export const apiVersionsHandler: ApiHandler<ApiVersionsRequest, ApiVersionsResponse, NodeServices> = {
  apiKey: ApiKey.ApiVersions,
  versions: [0, 5],
  handle(request, context, services) {
    const isNamed =
      isClientSoftwareWord(request.clientSoftwareName) && isClientSoftwareWord(request.clientSoftwareVersion)
    const { clusterId, nodeId } = request
    if ((context.apiVersion >= 3 && !isNamed) || (clusterId === null) !== (nodeId === -1))
      return { kind: 'response', body: { errorCode: ErrorCode.INVALID_REQUEST } }
    if (clusterId !== null && (clusterId !== services.clusterId || nodeId !== services.nodeId))
      return { kind: 'response', body: { errorCode: ErrorCode.REBOOTSTRAP_REQUIRED } }
    return {
      kind: 'response',
      body: { apiKeys: apiKeys(request, services), ...features(request, services, context.apiVersion) },
      // Every connection sends this request, and a scan of the body costs as much as building it.
      errorCodes: [],
    }
  },
}

/** Lists Kavka's own APIs only on request, so that other clients and tools see only keys that they know. */
function apiKeys(
  { includeExtensions }: ApiVersionsRequest,
  services: NodeServices,
): Encodable<ApiVersionsResponse['apiKeys']> {
  return services
    .apiTable()
    .handlers.filter((handler) => handler.isAdvertised() && (includeExtensions || !handler.api.isExtension))
    .map(({ api, versions }) => ({
      apiKey: api.key,
      minVersion: api.key === ApiKey.Produce ? PRODUCE_VERSION_ADVERTISED_MIN : versions[0],
      maxVersion: versions[1],
    }))
}

/** Lists the format level only on request, like Kavka's own APIs. */
function features(
  { includeExtensions }: ApiVersionsRequest,
  services: NodeServices,
  apiVersion: number,
): Encodable<ApiVersionsResponse> {
  const image = services.image()
  const isListed = (name: string): boolean => includeExtensions || name !== FORMAT_FEATURE.name
  const supported = services.supportedFeatures
    .filter(({ name, min }) => isListed(name) && (apiVersion >= 4 || min > 0))
    .map(({ name, min, max }) => ({ name, minVersion: min, maxVersion: max }))
  const finalized = [...image.features]
    .filter(([name, level]) => isListed(name) && level > 0)
    .map(([name, level]) => ({ name, minVersionLevel: level, maxVersionLevel: level }))
  return { supportedFeatures: supported, finalizedFeatures: finalized, finalizedFeaturesEpoch: image.offset }
}
