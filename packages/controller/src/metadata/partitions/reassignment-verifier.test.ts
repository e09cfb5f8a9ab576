import { ApiKey } from '@kavka/protocol'
import { TestCluster } from '../../testing/test-cluster.ts'

class Cluster extends TestCluster {
  constructor(replicas: readonly number[]) {
    super()
    this.start(1, 2, 3).createTopic('t', [replicas])
  }

  get replicas(): readonly number[] {
    return this.partition('t').replicas
  }

  reassign(replicas: readonly number[] | null): this {
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }]
    this.request(ApiKey.AlterPartitionReassignments, 1, { topics, allowReplicationFactorChange: true })
    return this
  }
}

test('only a current verification by a replica that stays completes a removal', () => {
  const cluster = new Cluster([1, 2, 3]).reassign([2])
  cluster.reportVerified(1, 't')
  cluster.reportVerified(2, 't', cluster.partition('t').partitionEpoch - 1)
  cluster.fence(1)
  expect(cluster.replicas).toEqual([2, 1, 3])
  cluster.reportVerified(2, 't')
  expect(cluster.replicas).toEqual([2])
})

test('another replica that stays verifies its log if the first one fails', () => {
  const cluster = new Cluster([1, 2, 3]).reassign([1, 2])
  cluster.fence(1)
  expect(cluster.replicas).toEqual([1, 2, 3])
  cluster.reportVerified(2, 't')
  expect(cluster.replicas).toEqual([1, 2])
})

test('a repeated cancellation still restores the original replicas', () => {
  const cluster = new Cluster([1]).reassign([2, 3])
  cluster.alterIsr('t', [1, 2])
  expect(cluster.reassign(null).reassign(null).replicas).toEqual([1, 2])
  cluster.reportVerified(1, 't')
  expect(cluster.replicas).toEqual([1])
})
