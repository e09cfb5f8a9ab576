import assert from 'node:assert/strict'
import { Producer } from '@kavka/client'
import type { ProducerRecord } from '@kavka/client'
import type { ConsoleCluster } from '../console-cluster.ts'
import type { Tasks, Visit } from '../visit.ts'

const BUSY = {
  error: { code: 'READ_MEMORY_EXHAUSTED', message: 'Other HTTP requests are using the memory; retry in 1 s' },
}

/** Playwright cannot break a connection after the status line. */
const BREAK_NEXT_EXPORT = `{
  const real = fetch
  window.fetch = async (url, init) => {
    if (!url.includes('/export')) return real(url, init)
    window.fetch = real
    return new Response(new ReadableStream({ pull: (stream) => stream.error(new TypeError('network error')) }))
  }
  undefined
}`

type Written = Omit<ProducerRecord, 'topic' | 'value'> & { readonly value: string }

async function write(cluster: ConsoleCluster, topic: string, records: readonly Written[]): Promise<void> {
  // A long linger time and a large batch make the records arrive together.
  const properties = { 'bootstrap.servers': cluster.bootstrap, 'linger.ms': '100', 'batch.size': '500000' }
  const producer = new Producer(properties)
  try {
    await Promise.all(records.map((record) => producer.send({ ...record, topic, value: Buffer.from(record.value) })))
  } finally {
    producer.abort()
  }
}

function burst(name: string, length: number): Written[] {
  return Array.from({ length }, (_, index) => ({ partition: 0, value: `${name}-${index}` }))
}

function badge({ page }: Visit, text: string): Promise<void> {
  return page.locator('.badge').getByText(text, { exact: true }).first().waitFor()
}

/** The next request for the URL waits until the returned function is called. */
async function hold({ page }: Visit, url: RegExp): Promise<() => void> {
  const { promise, resolve } = Promise.withResolvers<void>()
  await page.route(url, (route) => promise.then(() => route.continue()), { times: 1 })
  return resolve
}

export const recordReadTasks: Tasks = {
  'a tail shows a burst, a new partition and what it skips, pauses, and exports its rows': async ({
    cluster,
    admin,
  }) => {
    await cluster.api('POST', '/topics', { name: 'bursts', partitions: 1 })
    await write(cluster, 'bursts', burst('old', 3))
    const release = await hold(admin, /records\/tail/)
    await admin.open('/topics/bursts?live=true')
    await badge(admin, 'Connecting…')
    release()
    await badge(admin, 'Live')
    await write(cluster, 'bursts', burst('first', 800))
    await admin.sees(/^800 records$/)

    await admin.click('Pause')
    await cluster.api('POST', '/topics/bursts/partitions', { add: 1 })
    await write(cluster, 'bursts', [{ partition: 1, value: 'added' }])
    await admin.sees('800 records · 1 new')
    const values = (await admin.download('Export as JSON Lines')).match(/(old|first)-\d+|added/g)
    assert.deepEqual(
      values,
      burst('first', 800).map(({ value }) => value),
    )
    await admin.click('Resume')
    await admin.row('added').waitFor()

    await write(cluster, 'bursts', burst('second', 2_500))
    await admin.sees('1,000 records · 2,301 older skipped')
  },

  'times in a search are in the zone of the table, and the search survives a change of tab': async (scene) => {
    await scene.cluster.api('POST', '/topics', { name: 'times', partitions: 1, configs: { 'retention.ms': '-1' } })
    const at = (value: string, time: string) => ({ value, timestamp: Date.parse(`2026-01-04T${time}+09:00`) })
    await write(scene.cluster, 'times', [at('early', '06:29:59'), at('wanted', '06:30:20'), at('late', '15:30:00')])
    const user = await scene.visit(1, { timezoneId: 'Asia/Tokyo' })
    await user.logIn('admin', '/topics/times')
    await user.enter({ 'Search records': 'timestamp = 2026-01-04 06:30' })
    await user.click('Search')
    await user.sees('1 record · scanned 3')
    await user.follow('Partitions')
    await user.page.getByRole('search').waitFor({ state: 'detached' })
    await user.follow('Records')
    await user.sees('1 record · scanned 3')
    await user.row('2026-01-04 06:30:20', 'wanted').waitFor()
    await user.enter({ 'Search records': '2026-01-04 06:30' })
    await user.click('Search')
    await user.sees('To search by time, enter timestamp = 2026-01-04 06:30')
    await user.enter({ 'Search records': '', 'End time': '2026-01-04T06:31' })
    await user.click('Search')
    await user.sees(/^2 records$/)
  },

  'a stopped search, a busy node and a failed export say what happened': async ({ admin }) => {
    await hold(admin, /records\/search/)
    await admin.open('/topics/orders?filter=A-1042')
    await admin.click('Stop')
    await admin.sees('Stopped after 0 records.')
    // The choice of decoding does not depend on the rows.
    assert.ok(await admin.page.getByLabel('Export decoded').isChecked())

    for (const url of [/records\/search/, /records\/export/])
      await admin.page.route(url, (route) => route.fulfill({ status: 429, json: BUSY }), { times: 1 })
    await admin.click('Search')
    await admin.sees('The node is busy with other reads')
    await admin.click('Retry')
    await admin.row('A-1042').waitFor()
    await admin.click('Export as CSV')
    await admin.page.getByRole('dialog').getByText(BUSY.error.message).waitFor()
    await admin.page.evaluate(BREAK_NEXT_EXPORT)
    await admin.click('Retry')
    await admin.sees('The download broke off')
    assert.match(await admin.download('Retry'), /A-1042/)
  },

  'aborted records are hidden or marked, and an open transaction is reported': async ({ cluster, admin }) => {
    await cluster.api('POST', '/topics', { name: 'tills', partitions: 1 })
    const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap, 'transactional.id': 'till' })
    const begin = (value: string) => {
      producer.beginTransaction()
      return producer.send({ topic: 'tills', value: Buffer.from(value) })
    }
    try {
      await producer.initTransactions()
      await begin('void').then(() => producer.abortTransaction())
      await begin('paid').then(() => producer.commitTransaction())
      await begin('undecided')
      await admin.open('/topics/tills')
      await admin.sees('An open transaction holds back up to 1 record')
      await admin.sees('Partition 0: 1 record from offset 4.')
      await admin.row('paid').waitFor()
      assert.doesNotMatch(await admin.download('Export as CSV'), /void|undecided/)
      await admin.page.getByLabel('Show aborted and pending records').check()
      await admin.row('pending', 'undecided').waitFor()
      await admin.row('aborted', 'void').getByRole('link').click()
      await admin.page.getByRole('dialog').getByText('aborted').waitFor()
      await producer.abortTransaction()
    } finally {
      producer.abort()
    }
  },
}
