import { ErrorCode, ZERO_UUID } from '@kavka/protocol'
import { encodeAssignment } from '../core/classic/consumer-protocol.ts'
import { ClassicMembership } from './classic-membership.ts'

const SESSION_MS = 6_000
const topics = { idOf: () => ZERO_UUID, nameOf: () => null, partitionCountOf: () => 1 }
const options = {
  groupId: 'g',
  instanceId: null,
  topics: ['t'],
  regex: null,
  sessionTimeoutMs: SESSION_MS,
  rebalanceTimeoutMs: 3_000,
  certainMs: 3_000,
}

test('a member that exceeded its session timeout rejoins before it trusts its assignment', () => {
  const member = new ClassicMembership(options, 'eagerly', topics)
  const told = (api: string, answer: object, nowMs: number): void => {
    expect(member.request().api).toBe(api)
    member.told({ errorCode: ErrorCode.NONE, ...answer }, { askedAtMs: nowMs, nowMs })
  }
  const joins = (nowMs: number): void => {
    told('JoinGroup', { memberId: 'm', generationId: 1, leader: 'other', skipAssignment: false, members: [] }, nowMs)
    told('SyncGroup', { assignment: encodeAssignment([{ topic: 't', partitions: [0] }], Buffer.alloc(2)) }, nowMs)
  }
  joins(0)
  expect(member.isSureOf('t-0', 100)).toBe(true)
  told('Heartbeat', {}, 2 * SESSION_MS)
  expect(member.isSureOf('t-0', 2 * SESSION_MS)).toBe(false)
  member.letGo()
  joins(2 * SESSION_MS)
  expect(member.isSureOf('t-0', 2 * SESSION_MS)).toBe(true)
})
