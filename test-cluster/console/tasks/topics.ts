import assert from 'node:assert/strict'
import type { Tasks } from '../visit.ts'

export const topicTasks: Tasks = {
  'the topic list shows records and lag, and a filter has a link': async ({ admin }) => {
    await admin.open('/topics')
    await admin.row('orders', /3,000.*3,000/).waitFor()
    await admin.enter({ 'Filter topics': 'pay' })
    await admin.page.waitForURL(/q=pay/)
    await admin.page.reload()
    await admin.sees('1 topic')
    await admin.follow('payments')
    await admin.follow('Producers')
    await admin.row(/ago|just now/).waitFor()
  },

  'create, configure, extend, empty and delete a topic': async ({ admin }) => {
    await admin.open('/topics')
    await admin.click('Create topic')
    await admin.enter({ Name: 'returns', Partitions: '2' })
    await admin.sees('kavka topic create returns --partitions 2')
    await admin.submit('Create')

    await admin.click('Produce')
    await admin.enter({ Key: 'bob', Value: 'one pear' })
    await admin.click('Send')
    await admin.submit('Done')
    await admin.row('bob', 'one pear').waitFor()

    await admin.follow('Settings')
    await admin.click('Edit retention.ms')
    await admin.enter({ Value: '3d' })
    await admin.sees(/older than 3 days: none of 1 record/)
    await admin.enter({ 'Type returns to confirm': 'returns' })
    await admin.submit('Save')
    await admin.row('retention.ms', '259200000 (3 days)', 'Topic').waitFor()

    await admin.follow('Partitions')
    await admin.click('Add partitions')
    await admin.sees('About 67% of the keys of returns move')
    await admin.submit('Add')
    await admin.sees('3 × 3')

    await admin.click('Delete records')
    await admin.enter({ 'Type returns to confirm': 'returns' })
    assert.ok(await admin.button('Delete').isDisabled())
    await admin.enter({ Offset: '5000' })
    await admin.sees('Offset 5000 is past the end')
    assert.ok(await admin.button('Delete').isDisabled())
    await admin.page.getByLabel('Delete before').selectOption('end')
    await admin.sees('Erases 1 of 1 record')
    await admin.submit('Delete')
    await admin.follow('Records')
    await admin.sees('There are no records to show.')

    await admin.click('Delete topic')
    await admin.sees('Moves topic returns with 0 records to the trash')
    await admin.enter({ 'Type returns to confirm': 'return' })
    assert.ok(await admin.button('Delete').isDisabled())
    await admin.enter({ 'Type returns to confirm': 'returns' })
    await admin.submit('Delete')
    await admin.row('orders').waitFor()
    await admin.row('returns').waitFor({ state: 'detached' })
  },

  'a topic that was replaced is not deleted, and a deleted topic has no actions': async ({ admin, cluster }) => {
    const create = () => cluster.api('POST', '/topics', { name: 'leaflets', partitions: 1 })
    await create()
    await admin.open('/topics/leaflets/settings')
    await admin.button('Delete topic').waitFor()
    await cluster.api('DELETE', '/topics/leaflets')
    await admin.sees('Topic leaflets does not exist')
    assert.equal(await admin.button('Delete topic').or(admin.button('Produce')).count(), 0)

    await create()
    const { id } = (await cluster.api('DELETE', '/topics/leaflets/dry-run')) as { id: string }
    await cluster.api('DELETE', '/topics/leaflets')
    await create()
    await assert.rejects(cluster.api('DELETE', `/topics/leaflets?plan=${id}`), /PLAN_OUTDATED/)
    await cluster.api('DELETE', '/topics/leaflets')
  },

  'a dialog cannot be closed while its action runs': async ({ admin, cluster }) => {
    await cluster.api('POST', '/topics', { name: 'flyers', partitions: 1 })
    const held = Promise.withResolvers<void>()
    await admin.page.route('**/api/v1/topics/flyers?plan=*', (route) => held.promise.then(() => route.continue()))
    try {
      await admin.open('/topics/flyers')
      await admin.click('Delete topic')
      await admin.enter({ 'Type flyers to confirm': 'flyers' })
      await admin.click('Delete')
      await admin.button('Working…').waitFor()
      assert.ok(await admin.button('Cancel').isDisabled())
      // A browser lets a page veto only the first Escape.
      for (let count = 0; count < 3; count++) await admin.page.keyboard.press('Escape')
      assert.ok(await admin.button('Working…').isVisible())
      held.resolve()
      await admin.row('orders').waitFor()
    } finally {
      held.resolve()
      await admin.page.unrouteAll()
    }
  },

  'a dialog shows errors, and works with the keyboard alone': async ({ admin }) => {
    const { keyboard } = admin.page
    await admin.open('/topics')
    await admin.button('Create topic').press('Enter')
    await keyboard.type('orders')
    await keyboard.press('Enter')
    await admin.sees('TOPIC_ALREADY_EXISTS')
    await keyboard.press('Escape')
    await admin.button('Create topic').and(admin.page.locator(':focus')).waitFor()
  },

  'a list of 10,000 topics renders only the visible rows': async ({ admin, cluster }) => {
    // Creating that many topics would take longer than all other tasks. The test duplicates the topics in the API
    // response instead.
    const { topics } = (await cluster.api('GET', '/topics')) as { topics: object[] }
    const many = Array.from({ length: 10_000 }, (_, index) => ({
      ...topics[0],
      internal: false,
      name: `topic-${index}`,
    }))
    await admin.page.route('**/api/v1/topics', (route) =>
      route.fulfill({ json: { topics: many, unresponsiveBrokers: [3] } }),
    )
    try {
      await admin.open('/topics')
      await admin.row('topic-0').waitFor()
      await admin.sees('Broker 3 did not respond')
      assert.ok((await admin.row().count()) < 100)
      await admin.page.locator('.table-scroll').press('End')
      await admin.row('topic-9999').waitFor()
    } finally {
      await admin.page.unrouteAll()
    }
  },
}
