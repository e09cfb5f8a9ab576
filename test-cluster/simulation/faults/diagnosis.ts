import { diagnoseCluster } from '@kavka/operations'
import type { Verdict } from '@kavka/operations'
import { ApiKey, reportIn, reportRequest } from '@kavka/protocol'
import type { DescribeReportResponse } from '@kavka/protocol'
import type { TieredCluster } from '../tiering/tiered-cluster.ts'

/** Returns the verdicts of one kind that `kavka cluster health` would print. */
export async function verdictsOf(test: TieredCluster, kind: Verdict['kind']): Promise<Verdict[]> {
  const response = await test.ask<DescribeReportResponse>(
    1,
    ApiKey.DescribeReport,
    0,
    reportRequest('health', 'thorough'),
  )
  return diagnoseCluster(reportIn('health', response)!).verdicts.filter((one) => one.kind === kind)
}
