import assert from 'node:assert/strict'
import type { Tasks } from '../visit.ts'

export const clusterTasks: Tasks = {
  'brokers, the quorum, transactions and clients are listed': async ({ admin }) => {
    await admin.open('/brokers')
    await admin.follow('Broker 2')
    await admin.row('data-2').first().waitFor()
    await admin.row('num.partitions').first().waitFor()
    await admin.navigate('Quorum')
    await admin.row('Leader').waitFor()
    await admin.navigate('Transactions')
    await admin.row('checkout', 'Ongoing', 'payments').waitFor()
    await admin.navigate('Clients')
    await admin.row('shop', 'kavka').first().waitFor()
  },

  'reassign a partition': async ({ admin }) => {
    await admin.open('/reassignments')
    await admin.click('Reassign partition')
    await admin.enter({ Topic: 'oddities', Replicas: '1, 2' })
    await admin.submit('Reassign')
    await admin.open('/topics/oddities/partitions')
    await admin.sees('1 × 2')

    await admin.open('/reassignments')
    await admin.click('Reassign partition')
    await admin.enter({ Topic: 'oddities', Replicas: '2' })
    await admin.sees('The replication factor drops from 2 to 1.')
    await admin.enter({ Replicas: '2, 9' })
    await admin.sees('Broker 9 is not registered.')
    await admin.enter({ Replicas: '2, 1' })
    await admin.submit('Reassign')
    await admin.open('/brokers')
    await admin.click('Elect preferred leaders')
    await admin.sees(/Moves the leadership of|Nothing changes/)
    await admin.click('Elect')
    await admin.sees('Moved the leader of')
  },

  'top shows the busiest clients and topics': async ({ admin }) => {
    await admin.open('/top')
    await admin.page.getByRole('region', { name: 'Clients' }).getByText('shop').first().waitFor()
    await admin.page.getByRole('region', { name: 'Partitions' }).getByRole('link').first().waitFor()
  },

  'the first screen loads less than 300 kB': async ({ admin }) => {
    await admin.open('/')
    await admin.page.getByRole('figure', { name: 'Throughput' }).waitFor()
    const sizes = await admin.page.evaluate<number[]>(
      `performance.getEntriesByType('resource').filter(({ name }) => name.includes('/assets/')).map((entry) => entry.encodedBodySize)`,
    )
    const bytes = sizes.reduce((sum, size) => sum + size, 0)
    assert.ok(bytes > 0 && bytes < 300_000, `${bytes} bytes`)
  },

  'the console fits a phone, and remembers the theme': async ({ visit }) => {
    const phone = await visit(1, { viewport: { width: 375, height: 700 }, colorScheme: 'light' })
    await phone.logIn('admin')
    for (const [screen, text] of [
      ['Topics', 'orders'],
      ['Groups', 'billing'],
      ['Overview', 'Node 3'],
    ] as const) {
      await phone.click('Menu')
      await phone.navigate(screen)
      await phone.sees(text)
      if (screen !== 'Topics') await phone.row('billing').getByText('No members').filter({ visible: true }).waitFor()
      assert.deepEqual(await phone.overflows(), [], screen)
    }
    await phone.click('Menu')
    await phone.click('Switch theme')
    await phone.page.reload()
    assert.equal(await phone.page.evaluate('getComputedStyle(document.documentElement).colorScheme'), 'dark')
  },
}
