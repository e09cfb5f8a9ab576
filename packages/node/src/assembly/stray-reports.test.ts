import type { BrokerSelfReport } from '@kavka/protocol'
import { strayReports } from './stray-reports.ts'

const paths = Array.from({ length: 30 }, (_, index) => `/data/orders-${index}.1-stray`)
const reports = strayReports({ strayPaths: () => [['/data', paths]] }, () => ['/metadata/log.corrupt'])

test('the report counts all kept files, and names some', () => {
  expect(reports.selfReport!()).toEqual({ strays: { count: 31, paths: paths.slice(0, 20) } })
})

test.each([true, false])('the paths are visible only with Describe on the cluster (%s)', (mayDescribeCluster) => {
  const report = reports.selfReport!() as BrokerSelfReport
  const { strays } = { ...report, ...reports.redact!(report, { mayDescribeCluster, isVisible: () => true }) }
  expect(strays).toEqual(mayDescribeCluster ? report.strays : undefined)
})
