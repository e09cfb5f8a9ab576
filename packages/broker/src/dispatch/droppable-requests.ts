/** Decides which requests an overloaded broker may drop after their client has timed out and disconnected. */
import { ApiKey, DecodeError, decodeRequestHeader, produceRequestCodec } from '@kavka/protocol'
import { replyLaneOf } from './large-responses.ts'

/** In addition to fetches and listings. */
const SMALL_READS: ReadonlySet<number> = new Set([
  ApiKey.ApiVersions,
  ApiKey.DescribeCluster,
  ApiKey.FindCoordinator,
  ApiKey.ListOffsets,
  ApiKey.OffsetForLeaderEpoch,
])

/**
 * A read is useless without its response, and a producer retries records that were not acknowledged. Clients do not
 * always wait for the result of other requests, such as Produce with acks=0, OffsetCommit and LeaveGroup.
 */
export function isDroppable(frame: Buffer): boolean {
  try {
    const { apiKey, apiVersion, versionSupported, body } = decodeRequestHeader(frame)
    if (!versionSupported) return false
    if (apiKey === ApiKey.Produce) return produceRequestCodec.decode(body, apiVersion).acks !== 0
    // A ShareFetch request can carry acknowledgments.
    return SMALL_READS.has(apiKey) || (replyLaneOf(frame) !== undefined && apiKey !== ApiKey.ShareFetch)
  } catch (error) {
    if (error instanceof DecodeError) return false
    throw error
  }
}
