import { NODE_STATES, sweepFiles, usedCluster } from './file-sweep.ts'
import type { NodeState, UsedCluster } from './file-sweep.ts'

const TIMEOUT_MS = 120_000

/** These show that the workload still leaves the files of each feature. The sweep itself needs no list. */
const SOME_KINDS = [
  'middle PARTITION/N.log',
  'PARTITION/N.txnindex',
  'PARTITION/N.snapshot',
  'PARTITION.ID-trash/N.log',
  'ID.trash',
  'cleaner-offset-checkpoint',
  'log-start-offset-checkpoint',
]

/**
 * The faults that a node does not notice, as "Limits of the checksums" in the storage README says. Each must still
 * fail, so that this list and the README stay true.
 */
function unnoticedFaults(nodeCount: number, state: NodeState): string[] {
  // A batch names neither its cluster nor its partition, so another cluster's segment with the same offsets is served.
  const foreignSegments = [
    'PARTITION/N.log foreign',
    'oldest PARTITION/N.log foreign',
    'middle PARTITION/N.log foreign',
    'oldest PARTITION.ID-trash/N.log foreign',
  ]
  // Deleted records are served again. A running node rewrites the file, and after a crash the followers correct it.
  const lowerStarts = {
    running: [],
    stopped: ['older'],
    crashed: nodeCount === 1 ? ['removed', 'emptied', 'older'] : [],
  }[state]
  return [
    ...(nodeCount === 1 ? foreignSegments : []),
    ...lowerStarts.map((fault) => `log-start-offset-checkpoint ${fault}`),
  ]
}

describe.each([1, 3])('in a cluster of %d', (nodeCount) => {
  let used: UsedCluster

  beforeAll(async () => {
    used = await usedCluster(nodeCount)
  }, TIMEOUT_MS)

  test.each(NODE_STATES)(
    'a %s node survives or reports each fault of each kind of file',
    async (state) => {
      const { cases, failures } = await sweepFiles(used, state)
      const kinds = [...SOME_KINDS, ...(state === 'stopped' ? ['.kafka_cleanshutdown'] : ['N.journal'])]
      expect(cases).toEqual(expect.arrayContaining(kinds.map((kind) => `${kind} removed`)))
      const servesWrongRecords = expect.arrayContaining([expect.stringContaining('is wrong')]) as unknown
      expect(failures).toEqual(
        Object.fromEntries(unnoticedFaults(nodeCount, state).map((name) => [name, servesWrongRecords])),
      )
      expect(
        Object.values(failures)
          .flat()
          .filter((failure) => failure.startsWith('destroyed')),
      ).toEqual([])
    },
    TIMEOUT_MS,
  )
})
