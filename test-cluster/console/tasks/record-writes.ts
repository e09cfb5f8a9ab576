import assert from 'node:assert/strict'
import type { RecordPage } from '@kavka/console'
import type { ConsoleCluster } from '../console-cluster.ts'
import type { Tasks } from '../visit.ts'

/** The key, the value and the header values of each record, oldest first. */
async function contentsOf(cluster: ConsoleCluster, topic: string): Promise<(string | null)[][]> {
  const { records } = (await cluster.api('GET', `/topics/${topic}/records?from=start`)) as RecordPage
  return records.map(({ key, value, headers }) =>
    [key, value, ...headers.map((header) => header.value)].map((part) => part?.data ?? null),
  )
}

export const recordWriteTasks: Tasks = {
  'resend an edited record to another topic, once, with its other bytes unchanged': async ({ cluster, admin }) => {
    await Promise.all(['letters', 'outbox'].map((name) => cluster.api('POST', '/topics', { name, partitions: 1 })))
    const values = [{ encoding: 'base64', data: '/wBB' }, 'a\r\nb\nc', null]
    const headers = values.map((value, index) => ({ key: `h${index}`, value }))
    await cluster.api('POST', '/topics/letters/records', { key: 'k', value: 'one\r\ntwo\nthree\r', headers })
    await admin.open('/topics/letters?record=0-0')
    await admin.click('Resend')
    await admin.page.getByLabel('Topic', { exact: true }).and(admin.page.locator('select')).selectOption('outbox')
    await admin.enter({ Key: '', Value: 'one\n2\nthree\n', 'Value of header 2': 'a\nb\nc!' })
    assert.equal(await admin.page.getByLabel('Type of header 1').inputValue(), 'base64')
    // Both clicks come before the next render.
    await admin.page.evaluate(
      `for (const button of Array(2).fill([...document.querySelectorAll('dialog .primary')].at(-1))) button.click()`,
    )
    await admin.sees('Produced to partition 0 at offset 0.')
    assert.deepEqual(await contentsOf(cluster, 'outbox'), [[null, 'one\r\n2\nthree\r', '/wBB', 'a\r\nb\nc!', null]])
  },

  'a lost response to Send says that the record may have been written': async ({ cluster, admin }) => {
    await cluster.api('POST', '/topics', { name: 'unsure', partitions: 1 })
    await admin.open('/topics/unsure')
    await admin.page.route('**/topics/unsure/records', (route) => route.fetch().then(() => route.abort()), { times: 1 })
    await admin.click('Produce')
    await admin.enter({ Value: 'maybe' })
    await admin.button('Send').dblclick()
    await admin.sees('The record may have been written')
    await admin.button('Send again').waitFor()
    await admin.click('Cancel')
    await admin.row('maybe').waitFor()
    assert.deepEqual(await contentsOf(cluster, 'unsure'), [[null, 'maybe']])
  },

  'the rows of deleted records go': async ({ cluster, admin }) => {
    await cluster.api('POST', '/topics', { name: 'memos', partitions: 1 })
    for (const value of ['stale', 'fresh']) await cluster.api('POST', '/topics/memos/records', { value })
    await admin.open('/topics/memos')
    await admin.row('stale').waitFor()
    await admin.click('Delete records')
    await admin.enter({ Offset: '1', 'Type memos to confirm': 'memos' })
    await admin.submit('Delete')
    await admin.row('stale').waitFor({ state: 'detached' })
    await admin.row('fresh').waitFor()
  },
}
