import assert from 'node:assert/strict'
import { READ_ONLY_NODE } from '../console-cluster.ts'
import { startPrefixProxy } from '../prefix-proxy.ts'
import type { Tasks } from '../visit.ts'

export const accessTasks: Tasks = {
  'a user with few ACLs sees only what they allow': async ({ visit }) => {
    const intern = await visit(1)
    await intern.open('/topics')
    await intern.enter({ Username: 'intern', Password: 'wrong' })
    await intern.click('Log in')
    await intern.page.getByRole('alert').waitFor()

    await intern.logIn('intern', '/topics')
    await intern.row('orders').waitFor()
    assert.equal(await intern.row().count(), 1)
    await intern.follow('orders')
    await intern.sees('50 records')
    assert.equal(await intern.page.getByRole('button', { name: /^(Produce|Delete)/ }).count(), 0)
    await intern.page.getByRole('link', { name: 'ACLs' }).waitFor({ state: 'detached' })
    await intern.navigate('Groups')
    await intern.row('billing').waitFor()
    assert.equal(await intern.row().count(), 1)
    for (const path of ['/topics/payments', '/groups/analytics', '/acls']) {
      await intern.open(path)
      await intern.sees('Permission denied')
    }
    await intern.click('Log out')
    await intern.button('Log in').waitFor()
  },

  'the console works behind a reverse proxy with a path prefix': async ({ cluster, visit }) => {
    const proxy = await startPrefixProxy(cluster.url(1), '/tools/kafka')
    try {
      const tab = await visit(proxy.url)
      await tab.logIn('admin', '/topics/orders/partitions')
      await tab.follow('Records')
      await tab.sees('50 records')
      assert.equal(tab.page.url(), `${proxy.url}/topics/orders`)
      await tab.navigate('Overview')
      await tab.page.reload()
      await tab.click('Log out')
      await tab.button('Log in').waitFor()
    } finally {
      proxy.close()
    }
  },

  'read-only mode offers no action': async ({ visit }) => {
    const reader = await visit(READ_ONLY_NODE)
    await reader.logIn('admin', '/topics/orders')
    await reader.sees('Read-only')
    await reader.sees('50 records')
    assert.equal(await reader.page.getByRole('button', { name: /^(Produce|Delete)/ }).count(), 0)
    await reader.navigate('Transactions')
    await reader.row('checkout').waitFor()
    assert.equal(await reader.button('Abort').count(), 0)
  },
}
