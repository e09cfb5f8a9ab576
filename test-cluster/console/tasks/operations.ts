import assert from 'node:assert/strict'
import { eventually } from '../../support/process/eventually.ts'
import { hangTransaction } from '../hanging-transaction.ts'
import type { Tasks } from '../visit.ts'

export const operationTasks: Tasks = {
  'restore a deleted topic under another name, and purge one': async ({ cluster, admin }) => {
    for (const name of ['drafts', 'scraps']) {
      await cluster.api('POST', '/topics', { name, partitions: 1 })
      await cluster.api('POST', `/topics/${name}/records`, { value: `a record of ${name}` })
      await cluster.api('DELETE', `/topics/${name}`)
    }
    await cluster.api('POST', '/topics', { name: 'drafts', partitions: 1 })
    await admin.open('/trash')
    await admin.click('Purge scraps')
    await admin.enter({ 'Type scraps to confirm': 'scraps' })
    await admin.sees('Erases topic scraps')
    await admin.submit('Purge')
    await admin.row('scraps').waitFor({ state: 'detached' })
    await admin.click('Restore drafts')
    await admin.sees('Topic drafts already exists')
    assert.ok(await admin.button('Restore').isDisabled())
    await admin.page.getByText('Allow data loss').waitFor({ state: 'detached' })
    await admin.enter({ Name: 'drafts-again' })
    await admin.click('Restore')
    await admin.sees('Restored topic drafts-again.')
    await admin.open('/topics/drafts-again')
    await admin.row('a record of drafts').waitFor()
  },

  'plan, throttle and finish an operation that moves replicas': async ({ cluster, admin }) => {
    await cluster.api('POST', '/topics', { name: 'photos', partitions: 1, replicationFactor: 1 })
    for (let count = 0; count < 4; count++)
      await cluster.api('POST', '/topics/photos/records', { value: 'x'.repeat(900_000) })
    await admin.open('/')
    await admin.sees(/only one replica.*photos/)
    await admin.follow('photos')
    await admin.follow('Partitions')
    await admin.click('Change replication factor')
    await admin.enter({ 'Replication factor': '2', 'Throttle in MiB/s per broker': '0.05' })
    await admin.sees(/^1 move: 3.4 MiB to copy, at least 69 s at 51.2 KiB\/s/)
    await admin.submit('Start')
    await admin.sees('0 of 1')
    const bar = admin.page.getByRole('progressbar', { name: 'Progress' })
    await eventually(async () => Number(await bar.getAttribute('value')) > 0.1, { what: 'the progress bar advances' })
    await admin.sees('0 of 1')
    await admin.click('Change throttle')
    await admin.enter({ 'Throttle in MiB/s per broker': '100' })
    await admin.submit('Change')
    await admin.sees('It completed 1 move')
  },

  'start and end maintenance, and see why a decommission cannot start': async ({ admin }) => {
    await admin.open('/brokers/3')
    await admin.click('Decommission')
    await admin.sees('The operation cannot start')
    await admin.enter({ 'Type broker 3 to confirm': 'broker 3' })
    assert.ok(await admin.button('Start').isDisabled())
    await admin.click('Cancel')
    await admin.click('Start maintenance')
    await admin.sees(/Broker 3 enters maintenance, and the leadership of \d+ partition/)
    await admin.page.getByLabel('Force').check()
    await admin.enter({ 'Type broker 3 to confirm': 'broker 3' })
    await admin.submit('Start')
    await admin.click('End maintenance')
    await admin.submit('End')
    await admin.button('Start maintenance').waitFor()
  },

  'abort a hanging transaction and an open one': async ({ cluster, admin }) => {
    await hangTransaction(cluster, 'oddities')
    const open = await eventually(() => cluster.api('GET', '/topics/payments/producers'), { what: 'producers' })
    const [{ partition }] = (open as { producers: [{ partition: number }] }).producers
    const start = { topic: 'payments', partition, startOffset: 0 }
    await assert.rejects(cluster.api('POST', '/transactions/hanging/abort', start), /is not hanging.*checkout/)

    await admin.open('/transactions')
    await admin.row('oddities').getByRole('button').click()
    await admin.enter({ 'Type oddities to confirm': 'oddities' })
    await admin.submit('Abort')
    await admin.sees('No transaction is hanging')
    await admin.row('checkout').getByRole('button').click()
    await admin.enter({ 'Type checkout to confirm': 'checkout' })
    await admin.submit('Abort')
    await admin.row('checkout', 'Ongoing').waitFor({ state: 'detached' })
  },
}
