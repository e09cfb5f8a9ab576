import { silentLogger } from '@kavka/kernel'
import { LogFixture } from '@kavka/storage/testing'
import { expireKeptLogs, isReplicatedElsewhere, keptLogsIn } from './corrupt-metadata.ts'

const HOUR_MS = 3_600_000

function replica(nodeId: number, changes = {}) {
  const progress = { epoch: 4, isLeader: nodeId === 1, logEndOffset: 9, highWatermark: 9, voterIds: [1, 2, 3] }
  return { nodeId, isDynamic: false, progress: { ...progress, ...changes } }
}

test.each([
  ['both other voters have the log', [replica(1), replica(2)], true],
  ['the follower lags', [replica(1), replica(2, { highWatermark: 8 })], false],
  ['the leader has been deposed', [replica(1), replica(2, { epoch: 5 })], false],
  ['no voter leads', [replica(1, { isLeader: false }), replica(2)], false],
  ['the second replica is an observer', [replica(1), replica(4)], false],
  ['the follower runs an earlier version', [replica(1), { ...replica(2), progress: null }], false],
  ['this node already runs', [replica(1), replica(2), replica(3)], false],
  ['the quorum has become dynamic', [{ ...replica(1), isDynamic: true }, replica(2)], false],
])('whether voter 3 may replace its log if %s', (_, replicas, expected) => {
  expect(isReplicatedElsewhere({ config: { nodeId: 3 }, quorumFile: null }, [1, 2, 3], replicas)).toBe(expected)
})

test.each([
  [2.5 * HOUR_MS, true, 0],
  [2.5 * HOUR_MS, false, 1],
  [-1, true, 1],
])(
  'with a retention of %i ms and an active controller (%s), %i kept logs remain',
  async (retentionMs, isActive, left) => {
    const { fs, scheduler } = new LogFixture()
    fs.makeDirectory(`/metadata/__cluster_metadata-0.${Math.floor(scheduler.wallMs())}.corrupt`)
    const policy = { retentionMs: () => retentionMs, hasActiveController: () => isActive }
    expireKeptLogs('/metadata', { fs, scheduler, logger: silentLogger, ...policy })
    await scheduler.advance(2 * HOUR_MS)
    expect(keptLogsIn('/metadata', fs)).toHaveLength(1)
    await scheduler.advance(HOUR_MS)
    expect(keptLogsIn('/metadata', fs)).toHaveLength(left)
  },
)
