import assert from 'node:assert/strict'
import { startLinkSource } from '../link-source.ts'
import type { Tasks } from '../visit.ts'

export const linkTasks: Tasks = {
  'follow a cluster link, whose topics are read-only until the cutover': async ({ cluster, admin }) => {
    const source = await startLinkSource(cluster)
    try {
      await admin.open('/links')
      await admin.follow('old')
      await admin.sees('Promote 2 topics')
      await admin.sees('The copy is verified')
      await admin.follow('Groups')
      await admin.row('accounting', 'Ready to move').waitFor()
      await admin.follow('Topics')
      await admin.follow('legacy.invoices')
      await admin.sees('This topic is read-only')
      assert.equal(await admin.button('Produce').count(), 0)
      await assert.rejects(cluster.api('GET', '/links/absent'), /RESOURCE_NOT_FOUND/)

      await source.failOver()
      await admin.open('/topics/legacy.invoices')
      await admin.button('Produce').waitFor()
    } finally {
      await source.dispose()
    }
  },
}
