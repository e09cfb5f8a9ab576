import type { MetadataImage, PartitionRegistration } from '@kavka/controller'
import type { NodeId, Uuid } from '@kavka/protocol'
import { ShadowLog } from '../../node/shadow-log.ts'
import type { ShadowBatch } from '../../node/shadow-log.ts'
import { World } from '../../world/world.ts'
import { HandoverChecks } from './handover-checks.ts'
import { PartitionTruth } from './truth.ts'

const TOPIC_ID = 'topic' as Uuid
const VIOLATED = 'P19 HandoverKeepsAcknowledged'

/** Node 2 replaces node 1, and has only the batch at offset 0. Node 1 acknowledges the batch at `base`. */
function violationOf(base: number, when: 'before' | 'after', isFenced: boolean, hasStopped = false): string | null {
  const world = new World({ seed: 1 })
  const shadow = new ShadowLog()
  shadow.append({ base: 0, last: 0, crc: 0 } as ShadowBatch)
  const successor = {
    logs: { replica: () => ({ topicId: TOPIC_ID, shadow, log: { corruption: null } }) },
    replicas: { partition: () => ({ role: 'follower' }) },
  }
  const checks = new HandoverChecks(world, { node: () => successor } as never, { isCorrupt: () => false } as never)
  const brokers = new Map([1, 2].map((id) => [id, { fenced: id === 1 && isFenced, logDirs: ['disk'] }]))
  const image = { brokers, degraded: new Map() } as unknown as MetadataImage
  const [first, second] = [1, 2].map(
    (leader) =>
      ({
        leader,
        leaderEpoch: leader,
        replicas: [1, 2],
        directories: ['disk', 'disk'],
      }) as unknown as PartitionRegistration,
  )
  const truth = new PartitionTruth(TOPIC_ID, 't', 0)
  checks.changed(image, truth, first!)
  if (when === 'before') checks.acknowledged(1 as NodeId, 1, truth, { base, crc: base })
  if (hasStopped) {
    const stopping = { ...image, brokers: new Map([[1, { inControlledShutdown: true, logDirs: ['disk'] }]]) }
    const leaderless = { ...second!, leader: null }
    checks.changed(stopping as never, truth, leaderless, first)
    checks.changed(image, truth, { ...second!, leaderEpoch: 3, elr: [1] } as never, leaderless)
  } else checks.changed(image, truth, second!, first)
  if (when === 'after') checks.acknowledged(1 as NodeId, 1, truth, { base, crc: base })
  return world.violation?.name ?? null
}

describe.each(['before', 'after'] as const)('a record that is acknowledged %s the election', (when) => {
  test('must be on the successor of a live leader', () => {
    expect([violationOf(0, when, false), violationOf(1, when, false)]).toEqual([null, VIOLATED])
  })

  test('must be on a replica that is elected while the last leader restarts', () => {
    expect([violationOf(0, when, true, true), violationOf(1, when, true, true)]).toEqual([null, VIOLATED])
  })

  test('may be lost if the leader was fenced', () => {
    expect(violationOf(1, when, true)).toBeNull()
  })
})
