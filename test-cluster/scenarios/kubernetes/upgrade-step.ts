/** Upgrades a cluster in which one node is down: first with the chart of 0.5.0, then with the current chart. */
import { same } from '../../compat/check.ts'
import { breakFirstNode, restartIsBlocked } from '../../compat/kubernetes/node-outage.ts'
import { IMAGE_TAG, UNGUARDED_RELEASE } from '../../compat/kubernetes/release.ts'
import type { Release } from '../../compat/kubernetes/release.ts'
import { underLoad } from '../../compat/kubernetes/under-load.ts'
import { eventually } from '../../support/process/eventually.ts'
import { storeRecords } from './stored-records.ts'

export async function upgradeWithNodeDown(release: Release): Promise<void> {
  const formerChart = await release.installEarlier(UNGUARDED_RELEASE)
  const verifyRecords = await storeRecords(release)
  await showSecondNodeStopping(release, formerChart)
  await underLoad(release, 'upgrade from 0.5.0 while node 0 is down', async () => {
    const healthy = (await release.podIds()).slice(1)
    const repair = await breakFirstNode(release)
    async function repairLater(): Promise<void> {
      await restartIsBlocked(release)
      same((await release.podIds()).slice(1), healthy, 'pods 1 and 2 while node 0 is down')
      await repair()
    }
    await Promise.all([release.upgrade(`image.tag=${IMAGE_TAG}`), repairLater()])
  })
  same(await release.images(), [`kavka:${IMAGE_TAG}`], 'the images of the pods')
  await verifyRecords()
}

async function showSecondNodeStopping(release: Release, formerChart: string): Promise<void> {
  const repair = await breakFirstNode(release)
  // The hooks of that chart do nothing in this upgrade.
  await release.helm('upgrade', 'kafka', formerChart, '--reuse-values', '--set=config.num\\.partitions=2', '--no-hooks')
  await eventually(async () => (await release.pods()).at(-1)?.metadata.deletionTimestamp !== undefined, {
    what: 'Kubernetes stops pod 2 while node 0 is down',
    everyMs: 250,
  })
  console.log('  With the chart of 0.5.0, Kubernetes has stopped pod 2 while node 0 was down.')
  await release.helm('rollback', 'kafka', '1', '--no-hooks')
  await repair()
  await release.rolledOut()
}
