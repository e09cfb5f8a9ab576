import assert from 'node:assert/strict'
import type { Visit } from './visit.ts'

/** Needs the overview of a cluster without topics, and leaves the cluster unchanged. */
export async function checkFirstStart(admin: Visit): Promise<void> {
  const { page } = admin
  await admin.sees('Get started')
  await page.getByRole('img', { name: /^Broker 3:/ }).waitFor()
  assert.equal(await page.locator('.tone-danger').count(), 0)
  await admin.click('Create topic')
  await admin.submit('Cancel')
  admin.assertNoFaults()
}
