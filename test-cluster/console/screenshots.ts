/**
 * `npm run console:screenshots -- DIRECTORY [PATTERN]`: saves every screen and the larger dialogs of a seeded cluster
 * at desktop and phone width. It fails if a page or table is wider than the window.
 */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { launchBrowser } from './browser.ts'
import { startConsoleCluster } from './console-cluster.ts'
import type { ConsoleCluster } from './console-cluster.ts'
import { hangTransaction } from './hanging-transaction.ts'
import { startLinkSource } from './link-source.ts'
import { openShop, PAYMENT_SCHEMA } from './shop.ts'
import { Visit } from './visit.ts'

const WINDOWS = { desktop: { width: 1360, height: 860 }, phone: { width: 375, height: 760 } }
const LONG_NAME = 'shop.fulfilment.warehouse-inventory-adjustments.v2'
/** The lag trend and the timeline need some history. */
const WARM_UP_MS = 20_000
const RENDER_MS = 900

/** A path, and the button that opens a dialog. */
type Screens = Readonly<Record<string, readonly [path: string, button?: string]>>

const SCREENS: Screens = {
  overview: ['/'],
  topics: ['/topics?internal=true'],
  records: ['/topics/orders'],
  'records-avro': ['/topics/settlements'],
  'records-odd': ['/topics/oddities'],
  record: ['/topics/settlements?record=0-1'],
  produce: ['/topics/settlements', 'Produce'],
  partitions: [`/topics/${LONG_NAME}/partitions`],
  'topic-groups': ['/topics/orders/groups'],
  producers: ['/topics/payments/producers'],
  'topic-settings': ['/topics/orders/settings'],
  groups: ['/groups'],
  group: ['/groups/billing'],
  'reset-offsets': ['/groups/billing', 'Reset offsets'],
  members: ['/groups/analytics/members'],
  rebalances: ['/groups/analytics/rebalances'],
  'share-group': ['/groups/workers'],
  schemas: ['/schemas'],
  subject: ['/schemas/settlements-value'],
  register: ['/schemas/settlements-value', 'New version'],
  transactions: ['/transactions'],
  trash: ['/trash'],
  restore: ['/trash', 'Restore orders-2025'],
  brokers: ['/brokers'],
  broker: ['/brokers/2'],
  maintenance: ['/brokers/2', 'Start maintenance'],
  rebalancing: ['/rebalancing'],
  reassignments: ['/reassignments'],
  links: ['/links'],
  link: ['/links/old'],
  'link-topics': ['/links/old/topics'],
  'link-groups': ['/links/old/groups'],
  'linked-topic': ['/topics/legacy.invoices'],
  quorum: ['/quorum'],
  clients: ['/clients'],
  top: ['/top'],
  users: ['/users'],
  acls: ['/acls'],
  quotas: ['/quotas'],
}
/** A plan needs a cluster without a running operation. */
const PLANS: Screens = {
  decommission: ['/brokers/2', 'Decommission'],
  plan: ['/', 'Change replication factor'],
  rebalance: ['/rebalancing', 'Rebalance'],
}
const OUTAGE: Screens = { outage: ['/'] }

async function seed(cluster: ConsoleCluster): Promise<void> {
  const post = (path: string, body: object) => cluster.api('POST', path, body)
  for (const name of ['settlements', 'orders-2025']) await post('/topics', { name, partitions: 1 })
  for (const name of [LONG_NAME, 'sessions']) await post('/topics', { name, partitions: 3, replicationFactor: 1 })
  await post('/schemas/settlements-value/versions', { schemaType: 'AVRO', text: PAYMENT_SCHEMA })
  for (const [index, amount] of [123.45, 9.9, 1999].entries()) {
    const key = { encoding: 'base64', data: Buffer.from([0, 0, 0, 0, 0, 0, 4, index]).toString('base64') }
    const data = JSON.stringify({ amount, paidAt: '2026-12-24T18:30Z' })
    await post('/topics/settlements/records', {
      key,
      value: { encoding: 'schema', subject: 'settlements-value', data },
    })
  }
  for (let count = 0; count < 12; count++) await post(`/topics/${LONG_NAME}/records`, { value: 'x'.repeat(900_000) })
  await cluster.api('DELETE', '/topics/orders-2025')
  await cluster.api('PUT', '/users/reporting-service', { mechanism: 'SCRAM-SHA-512', password: 'reporting-password' })
  await cluster.api('PATCH', '/quotas', {
    entity: [{ type: 'user', name: 'reporting-service' }],
    values: { consumer_byte_rate: 5e6 },
  })
  await hangTransaction(cluster, 'oddities')
  const intent = { type: 'replication-factor', topics: [LONG_NAME], replicationFactor: 3 }
  await post('/placement/start', { intent, throttleBytesPerSecond: 20_000 })
}

const [directory, pattern = ''] = process.argv.slice(2)
if (directory === undefined) throw new Error('Usage: npm run console:screenshots -- DIRECTORY [PATTERN]')
mkdirSync(directory, { recursive: true })

const save = async (visit: Visit, window: string, screens: Screens): Promise<void> => {
  for (const [name, [path, button]] of Object.entries(screens).filter(([one]) => new RegExp(pattern).test(one))) {
    await visit.open(path)
    await visit.page.getByRole('heading', { level: 1 }).waitFor({ state: 'attached' })
    if (button !== undefined) await visit.click(button)
    await visit.page.locator('.loading').first().waitFor({ state: 'detached' })
    await sleep(RENDER_MS)
    const fullPage = button === undefined && (path === '/' || name === 'link' || name.startsWith('records-'))
    await visit.page.screenshot({ path: join(directory, `${name}-${window}.png`), fullPage })
    for (const overflow of await visit.overflows()) {
      console.error(`${name} (${window}): ${overflow} is too wide`)
      process.exitCode = 1
    }
  }
  visit.assertNoFaults()
}

const cleanups: (() => Promise<void>)[] = []
try {
  const cluster = await startConsoleCluster()
  cleanups.push(() => cluster.stop())
  cleanups.push(await openShop(cluster))
  await seed(cluster)
  const source = await startLinkSource(cluster)
  cleanups.push(() => source.dispose())
  const browser = await launchBrowser()
  cleanups.push(() => browser.close())
  await sleep(WARM_UP_MS)
  const visits = await Promise.all(
    Object.entries(WINDOWS).map(async ([window, viewport]) => {
      const visit = await Visit.begin(browser, cluster.url(1), { viewport })
      await visit.logIn('admin')
      return { window, visit }
    }),
  )
  const saveAll = (screens: Screens) => Promise.all(visits.map(({ window, visit }) => save(visit, window, screens)))
  await saveAll(SCREENS)
  await cluster.api('POST', '/placement/cancel')
  await saveAll(PLANS)
  await source.stopPartitions()
  await saveAll({ 'link-stopped': ['/links/old'], 'overview-link': ['/'] })
  await cluster.api('POST', '/nodes/3/kill')
  for (const { visit } of visits) await visit.open('/').then(() => visit.sees('2 of 3'))
  await saveAll(OUTAGE)
} finally {
  for (const cleanup of cleanups.toReversed()) await cleanup()
}
