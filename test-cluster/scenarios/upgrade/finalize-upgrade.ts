/** The steps of the rolling upgrade that use `kavka cluster upgrade`. */
import assert from 'node:assert/strict'
import type { UpgradeState } from '@kavka/operations'
import type { ProcessCluster } from '../../support/process/process-cluster.ts'
import { runKavka } from '../../support/process/run-kavka.ts'

/** Requires that all nodes are upgraded. */
export async function checkVersions(cluster: ProcessCluster): Promise<void> {
  for (const { id, version } of (await upgradeState(cluster)).nodes)
    assert.ok(cluster.node(id).output.startsWith(`kavka ${version} node ${id} `), `node ${id} is shown as ${version}`)
}

export async function finalize(cluster: ProcessCluster): Promise<void> {
  await run(cluster, 'cluster upgrade --finalize')
  assert.doesNotMatch(await run(cluster, 'cluster health --wait'), /finalize/)
}

async function upgradeState(cluster: ProcessCluster): Promise<UpgradeState> {
  return JSON.parse(await run(cluster, 'cluster upgrade --json')) as UpgradeState
}

async function run({ bootstrap }: ProcessCluster, line: string): Promise<string> {
  const { status, stdout, stderr } = await runKavka(bootstrap, line)
  assert.equal(status, 0, `kavka ${line} failed: ${stdout}${stderr}`)
  return stdout
}
