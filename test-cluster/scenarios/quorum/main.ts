// `npm run scenario -- quorum [CASE…]`: changes the voters of clusters of real processes.
import { parseArgs } from 'node:util'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { QuorumOperator } from './quorum-operator.ts'
import { stories } from './quorum-stories.ts'

const LOG_CHARACTERS = 1_500

const { positionals } = parseArgs({ allowPositionals: true })

for (const name of positionals.length > 0 ? positionals : Object.keys(stories)) {
  const story = stories[name]
  if (story === undefined) throw new Error(`unknown case ${name}; the cases are ${Object.keys(stories).join(', ')}`)
  const cluster = await ProcessCluster.create({ nodes: story.nodes })
  const startMs = performance.now()
  try {
    await story.play(new QuorumOperator(cluster))
    console.log(`passed: ${name} (${Math.round((performance.now() - startMs) / 1000)} s)`)
  } catch (error) {
    process.exitCode = 1
    console.log(`FAILED: ${name}`, error)
    for (const node of cluster.nodes.filter(({ isRunning }) => isRunning))
      console.log(`--- node ${node.nodeId}\n${node.log().slice(-LOG_CHARACTERS)}`)
  } finally {
    await cluster.dispose()
  }
}
