import type { Tasks, Visit } from '../visit.ts'

async function controlNode(visit: Visit, nodeId: number, action: string): Promise<void> {
  await visit.page
    .getByRole('region', { name: `Node ${nodeId}` })
    .getByRole('button', { name: action })
    .click()
  await visit.submit(`${action} node`)
}

export const failureTasks: Tasks = {
  'see which broker died and what it cost, and watch it recover': async ({ admin }) => {
    const events = admin.page.getByRole('region', { name: 'Events' })
    await admin.open('/')
    await admin.sees('3 of 3')
    await controlNode(admin, 3, 'Kill')
    await admin.sees('2 of 3')
    await admin.page
      .getByRole('region', { name: 'Cluster health' })
      .filter({ hasText: /(broker|node) 3/i })
      .waitFor()
    await events
      .getByText(/(broker|node) 3/i)
      .first()
      .waitFor()
    await events
      .getByText(/unavailable.* \d[\d.]* m?s/i)
      .first()
      .waitFor()

    await admin.navigate('Brokers')
    await admin.sees('Broker 3 did not respond')
    await admin.open('/top')
    await admin.sees('The traffic of broker 3 is missing')

    await admin.navigate('Topics')
    await admin.row('orders', 'under-replicated').waitFor()
    await admin.follow('orders')
    await admin.sees('50 records')

    await admin.navigate('Overview')
    await controlNode(admin, 3, 'Restart')
    await admin.sees('3 of 3')
    await admin.page
      .getByRole('region', { name: 'Cluster health' })
      .filter({ hasText: /healthy/ })
      .waitFor()
  },

  'pause and resume a node': async ({ admin }) => {
    await admin.open('/')
    await controlNode(admin, 2, 'Pause')
    await controlNode(admin, 2, 'Resume')
    await admin.page.getByRole('region', { name: 'Node 2' }).getByRole('button', { name: 'Pause' }).waitFor()
  },

  'the console says so when its own node dies': async ({ visit, cluster }) => {
    const tab = await visit(3)
    await Promise.all([
      tab.page.waitForEvent('requestfinished', (request) => request.url().includes('quorum-screen')),
      tab.logIn('admin', '/topics'),
    ])
    await tab.row('orders').waitFor()
    await cluster.api('POST', '/nodes/3/kill')
    await tab.sees('This node is unreachable')
    await tab.row('orders').waitFor()
    await tab.navigate('Quorum')
    await tab.sees('This node is unreachable')
  },

  'a lost quorum is explained': async ({ admin, cluster }) => {
    const { nodes } = (await cluster.api('GET', '/nodes')) as { nodes: { id: number; state: string }[] }
    for (const { id, state } of nodes) if (id > 1 && state === 'running') await cluster.api('POST', `/nodes/${id}/kill`)
    await admin.open('/quorum')
    await admin.sees('The controller quorum is unavailable')
  },
}
