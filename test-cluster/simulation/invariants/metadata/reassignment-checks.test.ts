import { emptyImage } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { World } from '../../world/world.ts'
import { ReassignmentChecks } from './reassignment-checks.ts'

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'

/** `moved` is the target of a placement operation's move, if there is one. */
function imageOf(replicas: readonly number[], moved: readonly number[] | null = null): MetadataImage {
  const partition = { partition: 0, replicas, isr: replicas, elr: [], addingReplicas: [], removingReplicas: [] }
  const byId = new Map([[TOPIC_ID, { id: TOPIC_ID, name: 't', partitions: [partition] }]])
  const moves = new Map(moved === null ? [] : [['t-0', { topicId: TOPIC_ID, partition: 0, replicas: moved }]])
  return { ...emptyImage, topics: { byId }, placement: { moves } } as unknown as MetadataImage
}

test.each([
  { moved: [2, 1, 3], last: [2, 1, 3], violation: undefined },
  { moved: null, last: [2, 1, 3], violation: 'P18 ArrivesWhereSent' },
  { moved: [1, 2, 3], last: [1, 2, 4], violation: 'P18 ArrivesWhereSent' },
  { moved: [1, 3, 4], last: [1, 3, 4], violation: 'P18 ArrivesWhereSent' },
])('P18: replicas 1,2 become $last after the move $moved (violation: $violation)', ({ moved, last, violation }) => {
  const world = new World({ seed: 1 })
  const checks = new ReassignmentChecks(world)
  const created = imageOf([1, 2])
  checks.atQuiescence(created, [])
  checks.growthStarted(imageOf(last, moved), created)
  checks.atQuiescence(imageOf(last), [])
  expect(world.violation?.name).toBe(violation)
})
