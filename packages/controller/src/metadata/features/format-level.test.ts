import { ErrorCode } from '@kavka/protocol'
import { TestCluster } from '../../testing/test-cluster.ts'
import { FORMAT_FEATURE, formatLevel } from './format-level.ts'

const OLD = { lacks: FORMAT_FEATURE.name }
const UNSAFE_DOWNGRADE = 3

test('a new cluster starts at the newest level, which cannot be lowered', () => {
  const cluster = new TestCluster()
  expect(cluster.setFormatLevel(4, UNSAFE_DOWNGRADE).errorMessage).toContain('cannot be undone')
  for (const level of [0, 6])
    expect(cluster.setFormatLevel(level, UNSAFE_DOWNGRADE).errorCode).toBe(ErrorCode.INVALID_UPDATE_VERSION)
  expect(formatLevel(cluster.image)).toBe(5)
})

test('an older node blocks finalization, also while fenced, and cannot register afterwards', () => {
  const cluster = new TestCluster().unfinalized().start(1)
  expect(cluster.register(2, OLD).errorCode).toBe(ErrorCode.NONE)
  cluster.fence(2)
  expect(cluster.setFormatLevel(5).errorMessage).toContain('Node 2 does not support it')
  cluster.start(2)
  expect(formatLevel(cluster.image)).toBe(4)
  expect(cluster.setFormatLevel(5).errorCode).toBe(ErrorCode.NONE)
  expect(formatLevel(cluster.image)).toBe(5)
  expect(cluster.register(3, OLD).errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION)
})

test('an unregistered voter blocks finalization', () => {
  const cluster = new TestCluster().unfinalized()
  cluster.voterIds = [7]
  expect(cluster.setFormatLevel(5).errorMessage).toContain('Controller 7 is not registered')
  expect(formatLevel(cluster.image)).toBe(4)
})

test('a request for level 4 keeps rollback possible', () => {
  const cluster = new TestCluster().unfinalized()
  expect(cluster.setFormatLevel(4).errorCode).toBe(ErrorCode.NONE)
  expect(cluster.register(1, OLD).errorCode).toBe(ErrorCode.NONE)
})
