import type { QuorumDescription } from '@kavka/client'
import type { LinkStatus } from '@kavka/protocol'
import { isDestructive } from '../plan.ts'
import type { Plan } from '../plan.ts'
import { linkChange } from './links.ts'
import type { LinkChange } from './links.ts'
import { maintenanceChange } from './maintenance.ts'
import type { MaintenanceEvidence } from './maintenance.ts'
import { reassignmentChange } from './reassignment.ts'
import { votersChange } from './voters.ts'

function textOf(plan: Omit<Plan<object, unknown>, 'pinned'>): string {
  const texts = [...plan.effects, ...plan.refusals].map(({ text }) => text).join(' ')
  return `${plan.refusals.length > 0 ? 'refused' : isDestructive(plan) ? 'destructive' : 'safe'}: ${texts}`
}

const partition = { topic: 'a', partition: 0, leaderId: 1, leaderEpoch: 0, offlineReplicas: [], errorCode: 0 }
const HEALTHY: MaintenanceEvidence = {
  brokers: [1],
  isShown: true,
  unregistered: [],
  modes: [],
  controller: { kind: 'active', id: 1, voters: [1, 2, 3], votersDown: [], votersReplaced: [] },
  partitions: [{ ...partition, replicas: [1, 2, 3], isr: [1, 2, 3] }],
  minIsrs: new Map([['a', '2']]),
}
const SHRUNK = { partitions: [{ ...partition, replicas: [1, 2, 3], isr: [1, 2] }] }

test.each<[Partial<MaintenanceEvidence>, boolean, RegExp]>([
  [{}, false, /^safe: .*leadership of 1 partition moves/],
  [{ modes: [{ broker: 1, mode: 'maintenance' }] }, false, /^safe: $/],
  [{ modes: [{ broker: 2, mode: 'maintenance' }] }, false, /^refused: .*only 1 of 3 controllers/],
  [{ brokers: [1, 2] }, false, /^refused: .*only 1 of 3 controllers/],
  [{ modes: [{ broker: 1, mode: 'decommissioning' }] }, true, /^refused: .*recommission 1/],
  [SHRUNK, false, /^refused: .*1 partition offline or under min ISR: a-0/],
  [SHRUNK, true, /^destructive: .*under min ISR/],
])('maintenance with %j and force=%s', (evidence, force, expected) => {
  const plan = maintenanceChange.plan({ broker: 1, isOn: true, force }, { ...HEALTHY, ...evidence })
  expect(textOf(plan)).toMatch(expected)
})

test.each<[number[] | null, number[] | null, RegExp]>([
  [[1, 2, 3], null, /^safe: $/],
  [[1, 2, 4], null, /^safe: Copies the partition to broker 4. Deletes 1 replica, on broker 3.$/],
  [[2], null, /^destructive: Deletes 2 replicas.* drops from 3 to 1.*acks=all.*Broker 2 becomes/],
  [[1, 1], null, /^refused: Broker 1 is listed twice/],
  [[9], null, /^refused: Broker 9 is not registered/],
  [null, null, /^refused: .*not being reassigned/],
  [null, [3], /^safe: Ends .* will be 1, 2. Deletes 1 replica, on broker 3.$/],
])('reassignment to %j while %j are added', (replicas, adding, expected) => {
  const name = { topic: 'a', partition: 0 }
  const current = { target: { type: 'topic', name: 'a', id: 'id' }, replicas: [1, 2, 3] }
  const running = adding && { ...name, replicas: [1, 2, 3], adding, removing: [] }
  const details = { running, registered: [1, 2, 3, 4], minIsr: 2 }
  expect(textOf(reassignmentChange.plan({ ...name, replicas }, { current, details }))).toMatch(expected)
})

test.each<['add' | 'remove', number[], RegExp]>([
  ['add', [1], /^safe: $/],
  ['add', [4], /^safe: Adds voter 4. .*4 voters, and tolerates 0 more/],
  ['add', [3], /^safe: Replaces the former disk of voter 3. .*tolerates 1 more/],
  ['remove', [1, 3], /^destructive: Removes voter 3. Removes voter 1./],
  ['remove', [2], /^refused: .*only 1 of the 2 remaining voters/],
  ['remove', [1, 2, 3], /^refused: .*no voter would remain/],
])('%s voters %j while voter 3 is down', (action, nodes, expected) => {
  const voters = [1, 2, 3].map((id) => ({ id, isLive: id < 3 }) as QuorumDescription['voters'][number])
  const quorum = { isDynamic: true, leaderId: 1, leaderEpoch: 1, highWatermark: 1, voters, observers: [] }
  expect(textOf(votersChange.plan({ action, nodes }, { ...quorum, isShown: true }))).toMatch(expected)
})

const LINK = {
  name: 'old',
  state: 'active',
  topicPattern: '.*',
  copiesAcls: true,
  topics: [{ name: 'a', state: 'linked' }],
} as unknown as LinkStatus
const linkPlan = (input: Omit<LinkChange, 'name'>) =>
  linkChange().plan({ name: 'old', ...input }, { links: [LINK], check: null, isShown: true })

test.each<[Omit<LinkChange, 'name'>, RegExp]>([
  [{ action: 'create' }, /^refused: Link old already exists/],
  [{ action: 'delete' }, /^refused: .*read-only topics/],
  [{ action: 'pause' }, /^safe: Stops copying 1 topic/],
  [{ action: 'resume' }, /^safe: $/],
  [{ action: 'set', fields: { topicPattern: 'a', copiesAcls: 0 } }, /from '\.\*' to 'a'. Stops copying ACLs/],
])('link %j', (input, expected) => expect(textOf(linkPlan(input))).toMatch(expected))

test('the plan of a link has no credentials', () => {
  const properties = [{ name: 'sasl.password', value: Buffer.from('secret') }]
  expect(JSON.stringify(linkPlan({ action: 'set', fields: { properties } }))).not.toContain('sasl.password')
})
