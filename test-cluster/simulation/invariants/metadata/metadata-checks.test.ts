import type { ConfigRecord, Entry, MetadataRecord, PartitionChangeRecord } from '@kavka/controller'
import type { LeaderEpoch, NodeId, Offset, PartitionEpoch, Uuid } from '@kavka/protocol'
import { protobufRecordCodec } from '@kavka/transport'
import { World } from '../../world/world.ts'
import { MetadataChecks } from './metadata-checks.ts'
import type { MetadataChecksDependencies } from './metadata-checks.ts'
import { ReassignmentChecks } from './reassignment-checks.ts'

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ' as Uuid
const DIRECTORY = 'AAAAAAAAAAAAAAAAAAAACQ' as Uuid
const [ONE, TWO, THREE] = [1 as NodeId, 2 as NodeId, 3 as NodeId]

const created: readonly MetadataRecord[] = [
  { kind: 'topic', topicId: TOPIC_ID, name: 't' },
  {
    kind: 'partition',
    topicId: TOPIC_ID,
    partition: 0,
    replicas: [ONE, TWO],
    directories: [DIRECTORY, DIRECTORY],
    isr: [ONE, TWO],
    elr: [],
    lastKnownElr: [],
    addingReplicas: [],
    removingReplicas: [],
    leader: ONE,
    leaderRecovery: 'recovered',
    leaderEpoch: 0 as LeaderEpoch,
    partitionEpoch: 0 as PartitionEpoch,
  },
]

function change(isr: readonly NodeId[] | null, elr: readonly NodeId[]): PartitionChangeRecord {
  return {
    kind: 'partition-change',
    topicId: TOPIC_ID,
    partition: 0,
    leader: 'unchanged',
    isr,
    elr,
    lastKnownElr: null,
    replicas: null,
    directories: null,
    addingReplicas: null,
    removingReplicas: null,
    leaderRecovery: null,
  }
}

function minimum(value: string): ConfigRecord {
  return { kind: 'config', resourceType: 2, resourceName: 't', name: 'min.insync.replicas', value }
}

/** Commits the entries in order in a cluster with min ISR 2, and returns the violated invariant. */
function violationOf(...entries: readonly (readonly MetadataRecord[])[]): string | undefined {
  const world = new World({ seed: 1, only: 'C2 NoElrAboveMinIsr' })
  commit(world, new ReassignmentChecks(world), entries)
  return world.violation?.name
}

function commit(
  world: World,
  reassignments: ReassignmentChecks,
  entries: readonly (readonly MetadataRecord[])[],
): void {
  const truth = { of: () => ({ minIsr: 2 }) }
  const replication = {
    truth,
    partitionChanged: () => {},
    handovers: { changed: () => {} },
  } as unknown as MetadataChecksDependencies['replication']
  const minIsrOf: MetadataChecksDependencies['minIsrOf'] = (image) =>
    Number(image.configs.get('2:t')?.get('min.insync.replicas') ?? 2)
  const checks = new MetadataChecks({ replication, reassignments, world, minIsrOf })
  for (const [index, records] of [created, ...entries].entries()) {
    const entry: Entry = {
      offset: index as Offset,
      epoch: 1 as LeaderEpoch,
      kind: 'data',
      payload: protobufRecordCodec.encode(records),
    }
    checks.committed(entry)
  }
}

describe('C2 NoElrAboveMinIsr', () => {
  test('a replica that leaves an ISR below min ISR may stay eligible', () => {
    expect(violationOf([change([ONE], [TWO])])).toBeUndefined()
  })

  test('the ELR must be empty when the ISR meets min ISR', () => {
    expect(violationOf([minimum('1')], [change([ONE], [TWO])])).toBe('C2 NoElrAboveMinIsr')
  })

  test('a change is not checked against a min ISR that is set later in the same entry', () => {
    expect(violationOf([change([ONE], [TWO]), minimum('1'), change(null, [])])).toBeUndefined()
  })
})

describe('P18 ListedAsItIs', () => {
  const moving: PartitionChangeRecord = {
    ...change(null, []),
    replicas: [ONE, TWO, THREE],
    directories: [DIRECTORY, DIRECTORY, DIRECTORY],
    addingReplicas: [THREE],
    removingReplicas: [TWO],
  }
  const listed = { topic: 't', partition: 0, replicas: [1, 2, 3], addingReplicas: [3], removingReplicas: [2] }

  test('a reassignment may be listed even if the same entry deletes its topic', () => {
    const world = new World({ seed: 1, only: 'P18 ListedAsItIs' })
    const reassignments = new ReassignmentChecks(world)
    commit(world, reassignments, [[moving, { kind: 'remove-topic', topicId: TOPIC_ID }]])
    reassignments.listed([listed], 0)
    expect(world.violation).toBeNull()
    reassignments.listed([{ ...listed, addingReplicas: [] }], 0)
    expect(world.violation?.name).toBe('P18 ListedAsItIs')
  })
})
