import { ApiKey } from '@kavka/protocol'
import { backupHandlers } from './backup/backup-handlers.ts'
import { checkBucketHandler } from './backup/check-bucket.ts'
import { compactLogsHandler } from './compaction-feature.ts'
import { linkHandlers } from './link/link-handlers.ts'
import { scrubLogsHandler } from './scrub-feature.ts'

const unused = null as never
const handlers = [
  checkBucketHandler(unused, unused),
  ...backupHandlers(unused),
  ...linkHandlers(unused),
  scrubLogsHandler(unused),
  compactLogsHandler(unused),
]

test('CheckBucket needs Alter on the cluster to delete orphans or adopt, and Describe on a topic that it names', () => {
  const { access } = handlers.find(({ apiKey }) => apiKey === ApiKey.CheckBucket)!
  const needs = (request: object) => access!.needs(request as never, {} as never).map(([permission]) => permission)
  expect(needs({ topic: null, deleteOrphans: false })).toEqual(['Describe Cluster'])
  expect(needs({ topic: null, adopt: true })).toEqual(['Alter Cluster'])
  expect(needs({ topic: 'orders', deleteOrphans: true })).toEqual(['Alter Cluster', 'Describe Topic'])
})

test.each([
  [ApiKey.DescribeBackup, { from: null }, 'Describe Cluster'],
  [ApiKey.DescribeBackup, { from: 's3://other' }, 'Alter Cluster'],
  [ApiKey.CreateRestorePoint, {}, 'Alter Cluster'],
  [ApiKey.RestoreBackup, { validateOnly: true }, 'Alter Cluster'],
  [ApiKey.ScrubLogs, { start: false, skipUnreadable: '' }, 'Describe Cluster'],
  [ApiKey.ScrubLogs, { start: true }, 'Alter Cluster'],
  [ApiKey.ScrubLogs, { start: false, skipUnreadable: 'orders-0' }, 'Alter Cluster'],
  [ApiKey.CompactLogs, { topic: 'orders' }, 'Delete Topic'],
  [ApiKey.DescribeLinks, {}, 'Describe Cluster'],
  [ApiKey.CopyOffsets, {}, 'ClusterAction Cluster'],
  [ApiKey.ExportUsers, {}, 'Alter Cluster'],
  [ApiKey.AlterLink, { action: 'check' }, 'Alter Cluster'],
])('the API %i with %j needs %s', (key, request, permission) => {
  const { access } = handlers.find(({ apiKey }) => apiKey === key)!
  expect(access!.needs(request as never, {} as never).map(([needed]) => needed)).toEqual([permission])
})
