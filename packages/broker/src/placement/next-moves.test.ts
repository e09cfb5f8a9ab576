import { emptyImage, moveKey } from '@kavka/controller'
import type { IndexedImage } from '@kavka/controller'
import type { BrokerConfig } from '@kavka/kernel'
import { placementIntent } from '@kavka/protocol'
import type { NodeId, Uuid } from '@kavka/protocol'
import { Downtimes, rolesOf } from './broker-roles.ts'
import { candidatesOf } from './continuous.ts'
import { nextMoves } from './next-moves.ts'

const TOPIC_ID = 'orders-id' as Uuid
const GIB = 2 ** 30
const CONFIG = { kavkaRebalanceMaxConcurrentMoves: 2, minInsyncReplicas: 2 } as BrokerConfig

interface Shape {
  readonly replicas: readonly number[]
  /** Added by a move of the operation. */
  readonly adding?: number
}

/** Brokers 1 to 5 and one topic. */
function imageOf(shapes: readonly Shape[], { down = [] as number[], maintenance = [] as number[] } = {}): IndexedImage {
  let { moves } = emptyImage.placement
  const partitions = shapes.map(({ replicas: old, adding }, partition) => {
    const addingReplicas = adding === undefined ? [] : [adding]
    const replicas = [...old, ...addingReplicas]
    if (adding !== undefined)
      moves = moves.set(moveKey(TOPIC_ID, partition), { topicId: TOPIC_ID, partition, replicas, bytes: GIB })
    const isr = old.filter((id) => !down.includes(id))
    return { partition, replicas, directories: [], isr, addingReplicas, removingReplicas: [], leader: isr[0] ?? null }
  })
  const topic = { id: TOPIC_ID, name: 'orders', partitions }
  const ids = [1, 2, 3, 4, 5]
  return {
    ...emptyImage,
    brokers: new Map(ids.map((id) => [id, { id, fenced: down.includes(id), logDirs: [] }])),
    topics: { byId: new Map([[TOPIC_ID, topic]]), byName: new Map([['orders', topic]]) },
    index: { byReplica: new Map(partitions.flatMap(({ replicas }) => replicas.map((id) => [id, null]))) },
    placement: { operation: null, moves, modes: new Map(maintenance.map((id) => [id, { mode: 'maintenance' }])) },
  } as unknown as IndexedImage
}

/** `targets` has the planned replicas by partition. */
function next(image: IndexedImage, targets: Record<number, number[]>, { bytes = GIB, isAwaited = true } = {}) {
  const queue = Object.entries(targets).map(([key, to]) => {
    const { partition, replicas: from } = image.topics.byId.get(TOPIC_ID)!.partitions[Number(key)]!
    return { topicId: TOPIC_ID, topic: 'orders', partition, from, to, bytes }
  })
  const roles = rolesOf(image, { ...placementIntent({ type: 'rebalance' }), isAutomatic: false }, () => isAwaited)
  const { start, abort, stall } = nextMoves(image, queue, roles, CONFIG)
  return { start: start.map((one) => one.partition), abort: abort.map((one) => one.partition), stall: stall?.reason }
}

test('each broker sends and receives a limited number of partitions, and more small ones', () => {
  const image = imageOf([{ replicas: [1], adding: 2 }, { replicas: [1] }, { replicas: [1] }, { replicas: [4] }])
  const targets = { 1: [3], 2: [5], 3: [5] }
  expect([next(image, targets).start, next(image, targets, { bytes: 10 }).start]).toEqual([
    [1, 3],
    [1, 2, 3],
  ])
})

test('a destination that is down stalls only its own moves, until the operation stops waiting for it', () => {
  const image = imageOf([{ replicas: [1], adding: 5 }, { replicas: [1], adding: 5 }, { replicas: [1] }], { down: [5] })
  expect(next(image, { 2: [2] })).toEqual({ start: [2], abort: [] })
  expect(next(image, { 2: [5] })).toEqual({ start: [], abort: [], stall: 'broker-down' })
  expect(next(image, {}, { isAwaited: false }).abort.toSorted()).toEqual([0, 1])
})

test('a move waits for a leader, and never drops the replicas that min ISR needs', () => {
  const image = imageOf([{ replicas: [5] }, { replicas: [1, 2, 5] }], { down: [5] })
  expect(next(image, { 0: [1] })).toMatchObject({ start: [], stall: 'partition-offline' })
  expect(next(image, { 1: [1, 5] })).toMatchObject({ start: [], stall: 'broker-down' })
  expect(next(image, { 1: [1, 2] }).start).toEqual([1])
})

test('continuous rebalancing rebuilds only brokers that are lost, and not in a large outage', () => {
  const typesAfter = (downMs: number, state: Parameters<typeof imageOf>[1]): string[] => {
    const image = imageOf([{ replicas: [1, 2, 3, 4, 5] }], state)
    const downtimes = new Downtimes()
    for (const nowMs of [0, downMs]) downtimes.update(image, nowMs)
    return candidatesOf(image, (id: NodeId) => downtimes.isDownFor(id, 1_000)).map(({ type }) => type)
  }
  expect(typesAfter(0, {})).toEqual(['rebalance'])
  expect(typesAfter(999, { down: [5] })).toEqual([])
  expect(typesAfter(1_000, { down: [5] })).toEqual(['rebuild', 'rebalance'])
  expect(typesAfter(1_000, { down: [5], maintenance: [5] })).toEqual([])
  expect(typesAfter(1_000, { down: [3, 4, 5] })).toEqual([])
})
