import assert from 'node:assert/strict'
import type { Tasks, Visit } from '../visit.ts'

async function seesRefusal(visit: Visit, text: string, submitLabel: string): Promise<void> {
  const dialog = visit.page.getByRole('dialog')
  await dialog.getByRole('alert').getByText(text).waitFor()
  assert.ok(await dialog.getByRole('button', { name: submitLabel, exact: true }).isDisabled())
}

export const securityTasks: Tasks = {
  'security: create a user, but not twice, change its password and delete it': async ({ cluster, admin }) => {
    await admin.open('/users')
    await admin.click('Create user')
    await admin.enter({ Name: 'carol', Password: 'carol-password' })
    const [sent] = await Promise.all([admin.page.waitForRequest(/v1\/users\?plan=/), admin.submit('Save')])
    assert.match(sent.postData()!, /"password":"carol-password"/)
    await admin.click('Create user')
    await admin.enter({ Name: 'carol', Password: 'another-password' })
    await seesRefusal(admin, 'User carol already exists', 'Save')
    await admin.click('Cancel')
    const credential = { mechanism: 'SCRAM-SHA-256', password: 'carol-password' }
    await assert.rejects(cluster.api('POST', '/users', { name: 'carol', ...credential }), /DUPLICATE_RESOURCE/)

    await cluster.api('PUT', '/users/carol', credential)
    await admin.click('Change the password of carol')
    await admin.enter({ Password: 'another-password' })
    await admin.sees('Sets the password of user carol for SCRAM-SHA-256 and SCRAM-SHA-512')
    await admin.submit('Save')
    await admin.click('Delete user carol')
    await admin.enter({ 'Type carol to confirm': 'carol' })
    await admin.sees('Its clients are disconnected')
    await admin.submit('Delete')
    await admin.sees('There are no SCRAM users.')
  },

  'security: an ACL that can never match is refused, and a deletion names the lost access': async ({ admin }) => {
    await admin.open('/acls')
    await admin.click('Create ACL')
    const valid = { Principal: 'User:carol', Host: '*', 'Resource name': 'clicks' }
    await admin.page.getByLabel('Pattern').selectOption('PREFIXED')
    for (const [fields, cause] of [
      [{ Principal: 'user:carol' }, 'the type is case-sensitive'],
      [{ Principal: 'User:carol ' }, 'remove the spaces'],
      [{ 'Resource name': '*' }, 'a prefix has no wildcard'],
      [{ Host: 'localhost' }, 'ACLs do not match host names'],
    ] as const) {
      await admin.enter({ ...valid, ...fields })
      await seesRefusal(admin, cause, 'Create')
    }
    await admin.enter(valid)
    await admin.submit('Create')
    await admin.row('User:carol', 'Allow READ', 'topic prefix clicks').getByRole('button').click()
    await admin.enter({ 'Type User:carol to confirm': 'User:carol' })
    await admin.sees('User:carol loses READ, DESCRIBE.')
    await admin.submit('Delete')
    await admin.row('User:carol').waitFor({ state: 'detached' })
  },

  "security: a user's ACLs include those of User:*, but not those of a similar name": async ({ cluster, admin }) => {
    const acls = ['User:alice', 'User:alice2', 'User:*'].map((principal) => ({
      ...{ principal, host: '*', operation: 'READ', permission: 'ALLOW' },
      ...{ resourceType: 'TOPIC', resourceName: 'reports', patternType: 'LITERAL' },
    }))
    await cluster.api('POST', '/users', { name: 'alice', mechanism: 'SCRAM-SHA-512', password: 'alice-password' })
    for (const acl of acls) await cluster.api('POST', '/acls', acl)
    await admin.open('/users')
    await admin.follow('View ACLs')
    await admin.row('User:*', 'reports').waitFor()
    assert.deepEqual([await admin.row('User:alice').count(), await admin.row('User:alice2').count()], [1, 0])
    await admin.click('Show all ACLs')
    await admin.row('User:alice2').waitFor()
    for (const acl of acls) await cluster.api('POST', '/acls/delete', acl)
    await cluster.api('DELETE', '/users/alice', {})
  },

  'security: set and delete a quota': async ({ admin }) => {
    await admin.open('/quotas')
    await admin.click('Set quota')
    await admin.enter({ 'User name': 'carol', 'Produce (bytes per second)': '5000000' })
    await admin.sees('Sets producer_byte_rate of user=carol to 5000000 bytes/s.')
    await admin.submit('Save')
    await admin.row('user carol', '4.8 MiB/s').getByRole('button').click()
    await admin.enter({ 'Produce (bytes per second)': '' })
    await admin.submit('Save')
    await admin.sees('No client quota is set.')
  },
}
