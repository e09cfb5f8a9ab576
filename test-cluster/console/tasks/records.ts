import assert from 'node:assert/strict'
import { BIG_ID, FORMULA, MARKUP } from '../shop.ts'
import type { Tasks } from '../visit.ts'

export const recordTasks: Tasks = {
  'find a record by order number': async ({ admin }) => {
    await admin.open('/topics/orders')
    await admin.sees('50 records')
    await admin.click('Load more')
    await admin.sees('100 records')
    await admin.enter({ 'Search records': 'A-1042' })
    await admin.click('Search')
    await admin.sees('1 record · scanned 3,000')
    await admin.row('A-1042').getByRole('link').click()
    await admin.sees(`"id": ${BIG_ID}`)
    await admin.page.reload()
    await admin.sees('t1042')
    await admin.click('Close')
    await admin.follow('Records')
    await admin.sees('50 records')
    assert.equal(await admin.page.getByLabel('Search records').inputValue(), '')
  },

  'a filter compares 64-bit numbers exactly, and a syntax error is explained': async ({ admin }) => {
    await admin.open(`/topics/orders?filter=value.id=${BIG_ID}`)
    await admin.row('A-1042').waitFor()
    await admin.enter({ 'Search records': `value.id = ${BigInt(BIG_ID) - 1n}` })
    await admin.click('Search')
    await admin.sees('No record matches the search.')
    await admin.enter({ 'Search records': '(value = ' })
    await admin.click('Search')
    await admin.page
      .getByRole('alert')
      .filter({ hasText: /column/ })
      .waitFor()
  },

  'markup and formulas stay text, and null differs from empty': async ({ admin }) => {
    await admin.open('/topics/oddities')
    await admin.row(MARKUP).waitFor()
    await admin.row('tombstone', 'null').waitFor()
    await admin.row('blank', 'empty').waitFor()
    await admin.row('bytes', 'ff 00 41').waitFor()
    const csv = await admin.download('Export as CSV')
    assert.ok(csv.includes(`'${FORMULA}`), csv)
    assert.doesNotMatch(csv, /(^|,)"?=/m)
  },

  'a resent record keeps its bytes': async ({ admin }) => {
    await admin.open('/topics/oddities?record=0-4')
    await admin.click('Resend')
    await admin.click('Send')
    await admin.sees('Produced to partition 0 at offset 5.')
    await admin.click('Done')
    await admin.page.keyboard.press('Escape')
    await admin.row('bytes', 'ff 00 41').nth(1).waitFor()
  },

  'a live tail shows new records until it is stopped': async ({ admin }) => {
    await admin.open('/topics/clicks')
    await admin.click('Live tail')
    await admin.page.getByText('Live', { exact: true }).waitFor()
    await admin.row('/products/').first().waitFor()
    await admin.click('Stop')
    await admin.sees('Stopped')
  },
}
