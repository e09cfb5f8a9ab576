/** Upgrades a cluster in which one node is down. */
import { same } from '../../compat/check.ts'
import { breakFirstNode, restartIsBlocked } from '../../compat/kubernetes/node-outage.ts'
import { IMAGE_TAG } from '../../compat/kubernetes/release.ts'
import type { Release } from '../../compat/kubernetes/release.ts'
import { underLoad } from '../../compat/kubernetes/under-load.ts'
import { LATEST_RELEASE } from '../../support/process/released-build.ts'
import { storeRecords } from './stored-records.ts'

export async function upgradeWithNodeDown(release: Release): Promise<void> {
  await release.installEarlier(LATEST_RELEASE)
  const verifyRecords = await storeRecords(release)
  await underLoad(release, 'upgrade from the latest release while node 0 is down', async () => {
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
