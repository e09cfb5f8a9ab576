/** Requests one of Kavka's broker reports. */
import type { KafkaClient } from '@kavka/client'
import { throwUnlessNone, UnsupportedVersionError } from '@kavka/client'
import { inSlices, parseInSteps, pushAll } from '@kavka/kernel'
import { GROUPS_PER_PAGE, pageWeightOf, reportRequest } from '@kavka/protocol'
import type { GroupReport, QueryOf, ReportKind, ReportOf } from '@kavka/protocol'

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

/** Requests the groups of a coordinator in pages, so that neither a response nor its time grows with their number. */
export async function groupReports(
  client: KafkaClient,
  nodeId: number,
  detail: 'totals' | 'diagnoses',
): Promise<readonly GroupReport[] | null> {
  const reports: GroupReport[] = []
  for (;;) {
    const after = reports.at(-1)?.id ?? null
    const page = await brokerReport(client, nodeId, 'groups', { after, onlyTotals: detail === 'totals' })
    if (page === null) return null
    const ignoresPages = after !== null && page.some(({ id }) => id === after)
    if (ignoresPages) return page
    pushAll(reports, page)
    if (page.reduce((sum, one) => sum + pageWeightOf(one), 0) < GROUPS_PER_PAGE) return reports
  }
}
