import { ApiKey, reportIn, reportRequest } from '@kavka/protocol'
import type { DescribeReportResponse } from '@kavka/protocol'
import { withTieredCluster } from '../tiering/tiered-cluster.ts'
import { makeSick } from './sick-node.ts'

test('a thorough health report does not wait for a broker whose disk is known to hang', () =>
  withTieredCluster({ nodeCount: 3, voterCount: 3 }, async (test) => {
    const observer = test.cluster.activeController!.id
    const others = test.cluster.nodeIds.filter((id) => id !== observer)
    const sick = others[0]!
    await test.createTopic('orders', {}, [observer, ...others])
    await test.produce('orders', 1)
    const cure = makeSick(test.cluster, 'hung-disk', sick, sick)
    await test.produce('orders', 1)
    await test.sleep(5_000)
    const { result, elapsedMs } = await test.timed(
      test.ask<DescribeReportResponse>(observer, ApiKey.DescribeReport, 0, reportRequest('health', 'thorough')),
    )
    expect(reportIn('health', result)!.brokers.find(({ id }) => id === sick)).toMatchObject({
      self: null,
      degradation: { cause: 'disk-hung' },
    })
    expect(elapsedMs).toBeLessThan(1_000)
    cure()
  }))
