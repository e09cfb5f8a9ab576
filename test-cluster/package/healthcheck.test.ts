import { spawnSync } from 'node:child_process'
import { kavkaCommand } from '../support/process/node-process.ts'
import { ProcessCluster } from '../support/process/process-cluster.ts'

test('the exit code of kavka healthcheck shows whether the configured node is ready', async () => {
  const cluster = await ProcessCluster.start({ nodes: 1 })
  const node = cluster.node(1)
  const ask = (): { readonly status: number | null; readonly stdout: string; readonly stderr: string } =>
    spawnSync(process.execPath, [kavkaCommand, 'healthcheck', node.propertiesFile], { encoding: 'utf8' })
  try {
    expect(ask()).toMatchObject({ status: 0, stdout: 'ready\n' })
    await node.signal('SIGTERM')
    expect(ask()).toMatchObject({ status: 1, stderr: expect.stringContaining('kavka: not ready: http://') })
  } finally {
    await cluster.dispose()
  }
}, 60_000)
