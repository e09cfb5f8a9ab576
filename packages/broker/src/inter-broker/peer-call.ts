/**
 * A call from a service to the same service on another broker, such as a request for a REST Proxy consumer that runs
 * there. The call and its reply are a tagged field of ApiVersions. A broker that does not run the service, or that
 * runs an earlier version, responds without the field.
 */
import { PEER_CALL_TAG } from '@kavka/protocol'
import type { UnknownTag } from '@kavka/protocol'

interface Tagged {
  readonly unknownTags?: readonly UnknownTag[]
}

/** Returns null if this broker does not run the service. `signal` aborts if the caller disconnects. */
export type PeerCallHandler = (service: string, payload: Buffer, signal: AbortSignal) => Promise<Buffer> | null

export function peerCallTag(service: string, payload: Buffer): UnknownTag {
  return { tag: PEER_CALL_TAG, data: Buffer.concat([Buffer.from(`${service}\n`), payload]) }
}

export function peerCallIn({ unknownTags }: Tagged): { readonly service: string; readonly payload: Buffer } | null {
  const data = unknownTags?.find(({ tag }) => tag === PEER_CALL_TAG)?.data
  const end = data?.indexOf('\n') ?? -1
  if (data === undefined || end < 0) return null
  return { service: data.toString('utf8', 0, end), payload: data.subarray(end + 1) }
}
