import assert from 'node:assert/strict'
import { AcknowledgeType, commitOffsets, Producer, ShareConsumer } from '@kavka/client'
import { eventually } from '../../support/process/eventually.ts'
import type { Tasks } from '../visit.ts'

export const groupPlanTasks: Tasks = {
  'a replay that would skip unread records needs a choice': async ({ cluster, admin }) => {
    const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap })
    const offsets = [{ topic: 'oddities', partition: 0, offset: 0 }]
    await commitOffsets(producer.client, 'stuck', offsets).finally(() => producer.abort())
    await admin.open('/groups/stuck')
    await admin.click('Reset offsets')
    await admin.page.getByLabel('Reset to').selectOption('back')
    await admin.enter({ 'Records per partition': '1' })
    await admin.sees(/the replay would skip \d+ unread records/)
    await admin.enter({ 'Type stuck to confirm': 'stuck' })
    assert.ok(await admin.button('Reset').isDisabled())
    await admin.page.getByLabel('Skip the unread records').check()
    await admin.sees('--allow-skip')
    await admin.submit('Reset')
    await cluster.api('DELETE', '/groups/stuck')
  },

  'an open abort dialog does not abort a later transaction': async ({ cluster, admin }) => {
    const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap, 'transactional.id': 'refunds' })
    const begin = () => {
      producer.beginTransaction()
      return producer.send({ topic: 'clicks', value: Buffer.from('{}') })
    }
    try {
      await producer.initTransactions()
      await begin()
      await admin.open('/transactions')
      await admin.row('refunds').getByRole('button').click()
      await admin.sees('Aborts the transaction that began')
      await admin.enter({ 'Type refunds to confirm': 'refunds' })
      await producer.commitTransaction()
      await begin()
      await admin.page.getByRole('dialog').getByRole('button', { name: 'Abort' }).click()
      await admin.sees('The open transaction is a later one')
      await admin.click('Cancel')
      await producer.commitTransaction()
    } finally {
      producer.abort()
    }
  },

  'a blocked dead-letter queue is shown with its cause': async ({ cluster, admin }) => {
    const enable = (value: string) =>
      cluster.api('PATCH', '/topics/dlq.mails/configs', { configs: { 'errors.deadletterqueue.group.enable': value } })
    for (const name of ['mails', 'dlq.mails']) await cluster.api('POST', '/topics', { name })
    await enable('true')
    const configs = { 'share.auto.offset.reset': 'earliest', 'errors.deadletterqueue.topic.name': 'dlq.mails' }
    await eventually(() => cluster.api('PATCH', '/groups/mailer/configs', { configs }), { what: 'the DLQ is set' })
    await enable('false')
    await cluster.api('POST', '/topics/mails/records', { value: 'mail' })
    const properties = { 'bootstrap.servers': cluster.bootstrap, 'share.acknowledgement.mode': 'explicit' }
    const worker = new ShareConsumer({ ...properties, 'group.id': 'mailer' }, ['mails'])
    try {
      const mail = await eventually(async () => (await worker.poll(500))[0], { what: 'the mail is delivered' })
      worker.acknowledge(mail, AcknowledgeType.REJECT)
      worker.commit().catch(() => {})
      await admin.open('/groups/mailer')
      await admin.sees(/cannot be written to DLQ topic dlq.mails: .*errors.deadletterqueue.group.enable/)
      await admin.open('/')
      await admin.sees('A dead-letter queue is blocked')
    } finally {
      await enable('true')
      worker.abort()
    }
  },
}

/** These tasks stop node 3 and restart it. */
export const partialListTasks: Tasks = {
  'a stopped broker makes a lag unknown, and a partial list says so': async ({ cluster, admin }) => {
    const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap })
    await cluster.api('POST', '/topics', { name: 'fragile', partitions: 3, replicationFactor: 1 })
    const offsets = [0, 1, 2].map((partition) => ({ topic: 'fragile', partition, offset: 0 }))
    await commitOffsets(producer.client, 'reader', offsets).finally(() => producer.abort())
    await cluster.api('POST', '/nodes/3/kill')
    try {
      await admin.open('/groups')
      await admin.row('reader', 'Unknown').waitFor()
      // The coordinators of this cluster fail over at once. The API's own test has coordinators without a replica.
      await admin.page.route(/\/api\/v1\/(topics\/orders\/)?(groups|transactions)$/, (route) =>
        route.fulfill({ json: { groups: [], transactions: [], incomplete: true, unavailableBrokers: [3] } }),
      )
      for (const path of ['/', '/groups', '/topics/orders/groups', '/transactions']) {
        await admin.open(path)
        await admin.sees(/Broker 3 did not answer, so \w+ may be missing/)
        assert.equal(await admin.page.getByText(/There are no|No group that/).count(), 0)
      }
    } finally {
      await admin.page.unrouteAll()
      await cluster.api('POST', '/nodes/3/restart')
    }
    await admin.open('/')
    await admin.page
      .getByRole('region', { name: 'Cluster health' })
      .filter({ hasText: /healthy/ })
      .waitFor()
    await cluster.api('DELETE', '/topics/fragile')
  },
}
