import { ExternalCluster } from '@kavka/chaos'
import { startCluster } from '@kavka/kavka/testing'

test('rejects a command that would stop several nodes on one host', async () => {
  const cluster = await startCluster({ nodes: 3 })
  const connect = async (stopCommand: string): Promise<void> =>
    (await ExternalCluster.connect({ 'bootstrap.servers': cluster.bootstrap.join() }, { stopCommand })).dispose()
  try {
    await expect(connect('echo {host}')).rejects.toThrow('--stop-command must contain {node}')
    await expect(connect('echo {host} {node}')).resolves.toBeUndefined()
  } finally {
    await cluster.stop()
  }
}, 30_000)
