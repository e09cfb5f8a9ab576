/**
 * The cases in which one resource has many entries: the ACLs of one topic, the quotas of one user, the items of one
 * setting and the producers of one partition. Each request meets as many existing entries as it has itself.
 */
import { buildBatch } from '@kavka/protocol'
import { ALLOW_READ, times, TOPIC_RESOURCE, WIDE } from './large-state.ts'
import type { LargeState } from './large-state.ts'
import type { SweepCase } from './sweep-case.ts'

const PREFIXED = 4
const OPERATIONS = { set: 0, delete: 1, append: 2, subtract: 3 }
const MONTH_MS = 30 * 86_400_000
const octets = (index: number): string => `${index >> 8}.${index & 255}`

const ACL_LISTS: Readonly<Record<string, (index: number) => { principal?: string; host?: string }>> = {
  'IPv4 addresses': (index) => ({ host: `10.1.${octets(index)}` }),
  'IPv6 addresses': (index) => ({ host: `2001:db8:0:0:0:0:0:${index.toString(16)}` }),
  'CIDR ranges': (index) => ({ host: `11.${octets(index)}.0/24` }),
  principals: (index) => ({ principal: `User:user-${index}` }),
}

/** The ACLs are on the prefix of all small topics, so they also take part in the client's own requests. */
const aclCases = Object.entries(ACL_LISTS).flatMap(([list, clientAt]): SweepCase[] => {
  const pattern = { resourceType: TOPIC_RESOURCE, resourceName: 'topic-', resourcePatternType: PREFIXED }
  const filter = { resourceTypeFilter: TOPIC_RESOURCE, resourceNameFilter: 'topic-', patternTypeFilter: PREFIXED }
  const aclsOf = ({ size }: LargeState, part: number) =>
    times(size, (at) => ({ ...ALLOW_READ, ...pattern, principal: 'User:ANONYMOUS', ...clientAt(part * size + at) }))
  const create = (state: LargeState, part: number) => state.must('CreateAcls', { creations: aclsOf(state, part) })
  const remove = (state: LargeState, part: number) =>
    state.must('DeleteAcls', {
      filters: aclsOf(state, part).map(({ principal, host }) => ({
        ...ALLOW_READ,
        ...filter,
        principalFilter: principal,
        hostFilter: host,
      })),
    })
  const requests: Record<string, (state: LargeState) => Promise<unknown>> = {
    CreateAcls: (state) => create(state, 1),
    DeleteAcls: (state) => remove(state, 0),
    DescribeAcls: (state) =>
      state.must('DescribeAcls', { ...ALLOW_READ, ...filter, principalFilter: null, hostFilter: null }),
    Metadata: (state) => state.must('Metadata', { topics: null }),
  }
  return Object.entries(requests).map(([api, run]) => ({
    name: `${api} with the ${list} of one resource`,
    async prepare(state) {
      await create(state, 0)
      return { run: () => run(state), undo: () => remove(state, 0).then(() => remove(state, 1)) }
    },
  }))
})

function alterClientIds(state: LargeState, user: string, part: number, remove = false): Promise<unknown> {
  const entries = times(state.size, (at) => ({
    entity: [
      { entityType: 'user', entityName: user },
      { entityType: 'client-id', entityName: `client-${part}-${at}` },
    ],
    ops: [{ key: 'producer_byte_rate', value: 1e9, remove }],
  }))
  return state.must('AlterClientQuotas', { entries })
}

const quotaRequests: Record<string, (state: LargeState, user: string) => Promise<unknown>> = {
  AlterClientQuotas: (state, user) => alterClientIds(state, user, 1),
  DescribeClientQuotas: (state, match) =>
    state.must('DescribeClientQuotas', { components: [{ entityType: 'user', matchType: 0, match }] }),
}

const quotaCases = Object.entries(quotaRequests).map(([api, run]): SweepCase => ({
  name: `${api} with the client IDs of one user`,
  async prepare(state) {
    const user = state.newName()
    await alterClientIds(state, user, 0)
    return {
      run: () => run(state, user),
      undo: () => alterClientIds(state, user, 0, true).then(() => alterClientIds(state, user, 1, true)),
    }
  },
}))

/** A value has at most 32,767 bytes, so each part lists a quarter of the partitions. */
function alterThrottled(state: LargeState, operation: keyof typeof OPERATIONS, part: number): Promise<unknown> {
  const length = Math.min(state.size / 4, 2_000)
  const value = operation === 'delete' ? null : times(length, (at) => `${part * length + at}:1`).join(',')
  const configs = ['leader', 'follower'].map((side) => ({
    name: `${side}.replication.throttled.replicas`,
    configOperation: OPERATIONS[operation],
    value,
  }))
  return state.must('IncrementalAlterConfigs', {
    resources: [{ resourceType: TOPIC_RESOURCE, resourceName: WIDE, configs }],
  })
}

const configCases = (['set', 'append', 'subtract'] as const).map((operation): SweepCase => ({
  name: `IncrementalAlterConfigs with the items of one setting, ${operation}`,
  async prepare(state) {
    await alterThrottled(state, 'set', 0)
    return {
      run: () => alterThrottled(state, operation, operation === 'subtract' ? 0 : 1),
      undo: () => alterThrottled(state, 'delete', 0),
    }
  },
}))

function produce(state: LargeState, topic: string, batches: readonly { index: number; records: Buffer }[]) {
  const topicData = [{ topicId: state.idOf(topic), partitionData: batches }]
  return state.must('Produce', { acks: -1, timeoutMs: 60_000, topicData })
}

const recordCases: readonly SweepCase[] = [
  {
    name: 'DescribeProducers with the producers of one partition',
    async prepare(state) {
      const name = state.newName()
      await state.createTopics([name])
      const record = { timestamp: state.cluster.client.wallMs(), key: null, value: null }
      const batches = times(state.size, (at) => ({
        index: 0,
        records: buildBatch([record], { producerId: 10 ** 9 + at, producerEpoch: 0, baseSequence: 0 }),
      }))
      await produce(state, name, batches)
      return {
        run: () => state.must('DescribeProducers', { topics: [{ name, partitionIndexes: [0] }] }),
        undo: () => state.must('DeleteTopics', { topics: [{ name }] }),
      }
    },
  },
  {
    name: 'Produce that rolls the segments of all partitions of one replicated topic',
    async prepare(state) {
      const [name, length] = [state.newName(), state.size / 2]
      const assignments = times(length, (partitionIndex) => ({ partitionIndex, brokerIds: [1, 2] }))
      const configs = [{ name: 'retention.ms', value: '-1' }]
      await state.must('CreateTopics', {
        topics: [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs }],
      })
      await state.awaitLogs([name], length - 1)
      const backfill = (monthsAgo: number) => {
        const record = { timestamp: state.cluster.client.wallMs() - monthsAgo * MONTH_MS, key: null, value: null }
        return produce(
          state,
          name,
          times(length, (index) => ({ index, records: buildBatch([record]) })),
        )
      }
      await backfill(2)
      return { run: () => backfill(1), undo: () => state.must('DeleteTopics', { topics: [{ name }] }) }
    },
  },
]

export const entryCases: readonly SweepCase[] = [...aclCases, ...quotaCases, ...configCases, ...recordCases]
