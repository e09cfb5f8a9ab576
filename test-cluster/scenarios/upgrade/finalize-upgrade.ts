/** The steps of the rolling upgrade that use `kavka cluster upgrade`. */
import assert from 'node:assert/strict'
import type { UpgradeState } from '@kavka/operations'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import type { NodeProcess } from '../../support/process/node-process.ts'
import type { ProcessCluster } from '../../support/process/process-cluster.ts'
import { runKavka } from '../../support/process/run-kavka.ts'

/** Requires a mixed cluster. Returns true if the earlier release lacks the newest format level. */
export async function addsFormatLevel(cluster: ProcessCluster): Promise<boolean> {
  const { nodes } = await upgradeState(cluster)
  return new Set(nodes.map(({ formatLevelMax }) => formatLevelMax)).size > 1
}

/** Requires at least one upgraded node. */
export async function checkStatus(cluster: ProcessCluster, needsFinalization: boolean): Promise<void> {
  const outdated = needsFinalization
    ? cluster.nodes.filter(({ command }) => command !== kavkaCommand).map(({ nodeId }) => nodeId)
    : []
  const { nodes, outdatedNodes, rollbackTo } = await upgradeState(cluster)
  assert.deepEqual(outdatedNodes, outdated)
  assert.equal(rollbackTo !== null, needsFinalization)
  for (const { id, version } of nodes.filter((node) => !outdated.includes(node.id)))
    assert.ok(cluster.node(id).output.startsWith(`kavka ${version} node ${id} `), `node ${id} is shown as ${version}`)
  if (!needsFinalization) return
  if (outdated.length > 0) {
    const { status, stderr } = await runKavka(cluster.bootstrap, 'cluster upgrade --finalize')
    assert.notEqual(status, 0)
    assert.match(stderr, new RegExp(`older version: ${outdated.join(', ')}\\.`))
  } else assert.match(await run(cluster, 'cluster health --wait'), /Note: The upgrade is not finalized/)
}

export async function finalize(cluster: ProcessCluster): Promise<void> {
  await run(cluster, 'cluster upgrade --finalize')
  assert.equal((await upgradeState(cluster)).rollbackTo, null)
  assert.doesNotMatch(await run(cluster, 'cluster health --wait'), /finalize/)
}

/** Starts the earlier release on a crashed node's data, and leaves the node stopped. */
export async function checkRollbackFails(node: NodeProcess, earlierCommand: string): Promise<void> {
  await node.signal('SIGKILL')
  node.command = earlierCommand
  node.launch()
  await eventually(() => !node.isRunning, { what: 'the earlier release exits after finalization', withinMs: 30_000 })
  assert.notEqual(node.exitCode, 0)
  assert.equal(node.output, '', 'the earlier release has served after finalization')
}

async function upgradeState(cluster: ProcessCluster): Promise<UpgradeState> {
  return JSON.parse(await run(cluster, 'cluster upgrade --json')) as UpgradeState
}

async function run({ bootstrap }: ProcessCluster, line: string): Promise<string> {
  const { status, stdout, stderr } = await runKavka(bootstrap, line)
  assert.equal(status, 0, `kavka ${line} failed: ${stdout}${stderr}`)
  return stdout
}
