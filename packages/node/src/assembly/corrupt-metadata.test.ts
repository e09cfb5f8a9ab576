import { isReplicatedElsewhere } from './corrupt-metadata.ts'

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
