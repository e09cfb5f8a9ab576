import { ApiKey, apis, DecodeError, decodeRequestHeader, encodeResponseFrame } from '@kavka/protocol'
import type { DescribeReportRequest, StartupReport } from '@kavka/protocol'

/** Responds to the only request that passes the closed `ClientGate`. Returns null for any other frame. */
export function startupResponse(frame: Buffer, report: () => StartupReport): readonly Buffer[] | null {
  try {
    const { apiKey, apiVersion, correlationId, body } = decodeRequestHeader(frame)
    if (apiKey !== ApiKey.DescribeReport || apiVersion !== 0) return null
    const { requestCodec, responseCodec: codec } = apis.get(apiKey)!
    if ((requestCodec.decode(body, apiVersion) as DescribeReportRequest).kind !== 'startup') return null
    const response = { report: Buffer.from(JSON.stringify(report())) }
    return encodeResponseFrame({ codec, apiVersion, correlationId, response })
  } catch (error) {
    if (error instanceof DecodeError) return null
    throw error
  }
}
