import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { growAndShrink } from './grow-and-shrink.ts'
import { QuorumOperator } from './quorum-operator.ts'

test('a default single node grows to three voters, replaces a lost disk and removes its active controller', async () => {
  const cluster = await ProcessCluster.create({ nodes: 1 })
  const operator = new QuorumOperator(cluster)
  try {
    operator.useDefaults()
    await operator.start(1)
    await expect(growAndShrink(operator)).resolves.toBeUndefined()
  } finally {
    await cluster.dispose()
  }
}, 120_000)
