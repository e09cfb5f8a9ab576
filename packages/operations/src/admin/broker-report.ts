/** Requests one of Kavka's broker reports. */
import type { KafkaClient } from '@kavka/client'
import { throwUnlessNone, UnsupportedVersionError } from '@kavka/client'
import { inSlices, parseInSteps } from '@kavka/kernel'
import { reportRequest } from '@kavka/protocol'
import type { QueryOf, ReportKind, ReportOf } from '@kavka/protocol'

const TIMEOUT_MS = 3_000

/**
 * Requests the report once, without retries. Returns null if the broker is Apache Kafka or an earlier version of Kavka.
 */
export async function brokerReport<Kind extends ReportKind>(
  client: KafkaClient,
  nodeId: number,
  kind: Kind,
  query: QueryOf<Kind>,
  timeoutMs = TIMEOUT_MS,
): Promise<ReportOf<Kind> | null> {
  try {
    const connection = await client.connectTo(nodeId, { timeoutMs: TIMEOUT_MS })
    const response = await connection.request('DescribeReport', reportRequest(kind, query), { timeoutMs })
    throwUnlessNone(response.errorCode, response.errorMessage)
    if (response.report === null) return null
    return (await inSlices(client.scheduler, parseInSteps(response.report))) as ReportOf<Kind> | null
  } catch (error) {
    if (error instanceof UnsupportedVersionError) return null
    throw error
  }
}
