/** The everyday path: one node grows to three voters, a lost disk is replaced, and voters are removed. */
import assert from 'node:assert/strict'
import type { QuorumOperator } from './quorum-operator.ts'

/** The cluster must have one running node. */
export async function growAndShrink(operator: QuorumOperator): Promise<void> {
  const { cluster } = operator
  await operator.run('topic create before')
  await Promise.all(
    [await cluster.defineNode({ autoJoin: false }), await cluster.defineNode()].map(({ nodeId }) =>
      operator.start(nodeId),
    ),
  )
  assert.match(await operator.run('quorum add 2'), /Added voter 2/)
  const grown = await operator.untilVoters(1, 2, 3)

  await operator.loseDisk(3)
  const rejected = await operator.attempt('quorum remove 2')
  assert.match(rejected.stderr, /no live majority: of the voters 1, 3, 3 is down/)
  await operator.start(3)
  await operator.untilLogged(1, 'Removed voter: node 3')
  const replaced = await operator.untilVoters(1, 2, 3)
  assert.notEqual(replaced.voters[2]!.directoryId, grown.voters[2]!.directoryId)

  // KAFKA-17608: the active controller is removed. KAFKA-19850: node 3 joins automatically, but not after its removal.
  assert.equal(replaced.leaderId, 1)
  assert.match((await operator.attempt('quorum remove 1 2 3')).stderr, /no voter would remain/)
  assert.match(await operator.run('quorum remove 1 3'), /Voters: 2\./)
  await cluster.node(3).signal('SIGTERM')
  await operator.start(3)
  await operator.run('topic create after --replicas 3')
  assert.match(await operator.run('topic list'), /before/)
  await operator.untilVoters(2)
  assert(cluster.nodes.every(({ isRunning }) => isRunning))
}
