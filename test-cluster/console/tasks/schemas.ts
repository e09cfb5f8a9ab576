import assert from 'node:assert/strict'
import { writeFramed } from '@kavka/schemas'
import { PASSWORDS } from '../console-cluster.ts'
import { PAYMENT_SCHEMA } from '../shop.ts'
import type { Tasks } from '../visit.ts'

const invoice = (fields: string): string => `syntax = "proto3"; message Invoice { string customer = 1; ${fields} }`

export const schemaTasks: Tasks = {
  'compare schema versions, and search decoded records as far as ACLs allow': async ({ cluster, admin, visit }) => {
    const register = async (subject: string, schema: string): Promise<number> => {
      const response = await fetch(`${cluster.url(1)}/subjects/${encodeURIComponent(subject)}/versions`, {
        method: 'POST',
        headers: { authorization: `Basic ${btoa(`admin:${PASSWORDS.admin}`)}`, 'content-type': 'application/json' },
        body: JSON.stringify({ schemaType: 'PROTOBUF', schema }),
      })
      assert.equal(response.status, 200)
      return ((await response.json()) as { id: number }).id
    }
    await register('billing/invoice.proto', invoice('int32 cents = 2;'))
    const id = await register('billing/invoice.proto', invoice('int64 cents = 2; bool paid = 3;'))
    await cluster.api('POST', '/topics', { name: 'invoices', partitions: 1 })
    const acl = { principal: 'User:intern', host: '*', patternType: 'LITERAL', operation: 'READ', permission: 'ALLOW' }
    await cluster.api('POST', '/acls', { ...acl, resourceType: 'TOPIC', resourceName: 'invoices' })
    for (const payload of ['0a03616e6e10ffffffffffffffff7f', '0a03626f621005', '0aff']) {
      const data = writeFramed(id, 'PROTOBUF', Buffer.from(payload, 'hex')).toString('base64')
      await cluster.api('POST', '/topics/invoices/records', { value: { encoding: 'base64', data } })
    }

    await admin.open('/schemas')
    await admin.follow('billing/invoice.proto')
    await admin.page.getByLabel('Compare with').selectOption('1')
    await admin.page.reload()
    await admin.page.locator('del', { hasText: 'int32 cents' }).waitFor()
    await admin.sees('Values out of range change')

    await admin.open('/topics/invoices')
    await admin.row('not decoded').waitFor()
    await admin.enter({ 'Search records': 'value.cents > 9223372036854775806' })
    await admin.click('Search')
    await admin.sees('1 record · scanned 3')
    await admin.row('"customer":"ann"').getByRole('link').click()
    await admin.sees(`Protobuf, schema ID ${id}`)

    const intern = await visit(3)
    await intern.logIn('intern', '/topics/invoices?filter=not+value.cents>0')
    await intern.sees('3 records')
    assert.equal(await intern.row('not decoded').count(), 3)
    await intern.navigate('Schemas')
    await intern.sees('There are no subjects that you may read')
    await intern.open('/schemas/billing%2Finvoice.proto')
    await intern.sees('Permission denied')
  },

  'register a schema, produce with it, and search and export its logical types': async ({ cluster, admin }) => {
    await cluster.api('POST', '/topics', { name: 'refunds', partitions: 1 })
    await admin.open('/schemas')
    await admin.click('Register schema')
    await admin.enter({ Subject: 'refunds-value', Schema: PAYMENT_SCHEMA })
    await admin.submit('Register')
    await admin.click('New version')
    await admin.enter({ Schema: '"string"' })
    await admin.sees('The schema is incompatible with refunds-value')

    await admin.open('/topics/refunds?filter=value.amount>100+key=42')
    await admin.click('Produce')
    await admin.page.getByLabel('Value subject').waitFor()
    await admin.page.getByLabel('Key type').selectOption('base64')
    await admin.enter({ Key: 'AAAAKg==', Value: '{"amount":123.456,"paidAt":"2026-12-24T18:30Z"}' })
    await admin.click('Send')
    await admin.sees(/Payment.amount: expected a decimal/)
    await admin.enter({ Value: '{"amount":123.45,"paidAt":"2026-12-24T18:30Z"}' })
    await admin.click('Send')
    await admin.click('Done')
    await admin.row('int32 42', '{"amount":123.45,"paidAt":"2026-12-24T18:30:00.000Z"}').waitFor()
    assert.match(await admin.download('Export as CSV'), /,"42",int32,"\{""amount"":123.45,.*",json,/)
  },
}
