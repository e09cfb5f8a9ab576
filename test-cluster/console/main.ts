/** `npm run test:console [-- PATTERN]`: drives the web console in Chromium against one three-node cluster. */
import { test } from 'node:test'
import type { BrowserContextOptions } from 'playwright-core'
import { launchBrowser } from './browser.ts'
import { startConsoleCluster } from './console-cluster.ts'
import { checkFirstStart } from './first-start.ts'
import { openShop } from './shop.ts'
import { accessTasks } from './tasks/access.ts'
import { clusterTasks } from './tasks/cluster.ts'
import { failureTasks } from './tasks/failures.ts'
import { groupPlanTasks, partialListTasks } from './tasks/group-plans.ts'
import { groupTasks } from './tasks/groups.ts'
import { linkTasks } from './tasks/links.ts'
import { operationTasks } from './tasks/operations.ts'
import { recordReadTasks } from './tasks/record-reads.ts'
import { recordWriteTasks } from './tasks/record-writes.ts'
import { recordTasks } from './tasks/records.ts'
import { schemaTasks } from './tasks/schemas.ts'
import { securityTasks } from './tasks/security.ts'
import { streamsTasks } from './tasks/streams.ts'
import { topicTasks } from './tasks/topics.ts'
import { Visit } from './visit.ts'

// Failures come last, because they leave a node stopped.
const TASKS = {
  ...topicTasks,
  ...recordTasks,
  ...recordReadTasks,
  ...recordWriteTasks,
  ...groupTasks,
  ...groupPlanTasks,
  ...streamsTasks,
  ...clusterTasks,
  ...securityTasks,
  ...accessTasks,
  ...schemaTasks,
  ...operationTasks,
  ...linkTasks,
  ...partialListTasks,
  ...failureTasks,
}
const pattern = new RegExp(process.argv[2] ?? '')

await test('the web console', async (suite) => {
  const cleanups: (() => Promise<void>)[] = []
  suite.after(async () => {
    for (const cleanup of cleanups.toReversed()) await cleanup()
  })
  const browser = await launchBrowser()
  const cluster = await startConsoleCluster().catch(async (error: unknown) => {
    await browser.close()
    throw error
  })
  cleanups.push(
    () => cluster.stop(),
    () => browser.close(),
  )
  const admin = await Visit.begin(browser, cluster.url(1))
  await admin.logIn('admin')
  await suite.test('a first start shows no failure, and offers to create a topic', () => checkFirstStart(admin))
  cleanups.push(await openShop(cluster))

  for (const [title, task] of Object.entries(TASKS).filter(([one]) => pattern.test(one))) {
    await suite.test(title, async (context) => {
      const others: Visit[] = []
      const visit = async (target: number | string, options?: BrowserContextOptions) => {
        others.push(await Visit.begin(browser, typeof target === 'string' ? target : cluster.url(target), options))
        return others.at(-1)!
      }
      try {
        await task({ cluster, admin, visit })
        for (const one of [admin, ...others]) one.assertNoFaults()
      } catch (error) {
        const { page } = others.at(-1) ?? admin
        context.diagnostic(`The page showed:\n${await page.locator('body').innerText().catch(String)}`)
        throw error
      } finally {
        for (const one of others) await one.page.context().close()
      }
    })
  }
})
