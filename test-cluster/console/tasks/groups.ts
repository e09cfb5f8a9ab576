import { MARKUP } from '../shop.ts'
import type { Tasks } from '../visit.ts'

export const groupTasks: Tasks = {
  'find why a consumer lags': async ({ admin }) => {
    await admin.open('/groups')
    await admin.row('billing', '3,000', 'No members').waitFor()
    await admin.follow('billing')
    await admin.page
      .getByRole('region', { name: 'Why it lags' })
      .filter({ hasText: /no (active )?members/i })
      .waitFor()
  },

  'a group shows its members and rebalances': async ({ admin }) => {
    await admin.open('/topics/clicks/groups')
    await admin.follow('analytics')
    await admin.follow('Members')
    await admin.row('shop', 'clicks: 0, 1, 2, 3, 4, 5').waitFor()
    await admin.follow('Rebalances')
    await admin.row(/join/i).first().waitFor()
  },

  'reset the offsets of a group whose name is markup, then delete it': async ({ admin }) => {
    const name = `${MARKUP}/%`
    await admin.open('/groups')
    await admin.follow(name)
    await admin.click('Reset offsets')
    await admin.page.getByLabel('Reset to').selectOption('Latest offset')
    await admin.sees(`kavka group seek '${name}' --to end`)
    await admin.page.getByRole('table', { name: 'Preview' }).waitFor()
    await admin.enter({ [`Type ${name} to confirm`]: name })
    await admin.submit('Reset')
    await admin.page.getByRole('region', { name: 'Why it lags' }).waitFor({ state: 'detached' })
    await admin.page.reload()
    await admin.click('Delete group')
    await admin.enter({ [`Type ${name} to confirm`]: name })
    await admin.submit('Delete')
    await admin.row('billing').waitFor()
    await admin.row(name).waitFor({ state: 'detached' })
  },

  'redrive the dead-letter records of a share group': async ({ admin }) => {
    await admin.open('/groups/workers')
    await admin.sees('1 dead-letter record')
    await admin.click('Redrive')
    await admin.sees('Sends 1 record of group workers to topic jobs')
    await admin.page.getByRole('dialog').getByRole('button', { name: 'Redrive' }).click()
    await admin.sees('Sent 1 record')
    await admin.open('/topics/jobs')
    await admin.row('resize photo 7').nth(1).waitFor()
  },
}
