import { once } from 'node:events'
import { spawnTool } from '../run-tool.ts'
import { PortForwards } from './port-forwards.ts'

const STUCK = `const server = net.createServer().listen(0, '127.0.0.1', () =>
  console.log('Forwarding from 127.0.0.1:' + server.address().port + ' -> 9092'))`

test.each([
  ['accepts connections without forwarding them', STUCK, /50 ms/],
  ['cannot start', 'console.error("pod is not running")', /pod is not running/],
])('replaces a kubectl that %s', async (_, script, reason) => {
  const clock = jest.spyOn(performance, 'now').mockReturnValue(0)
  const exits: Promise<unknown>[] = []
  const forwards = new PortForwards(() => {
    const child = spawnTool(process.execPath, ['-e', script])
    exits.push(once(child, 'close'))
    return child
  })
  const options = { clientId: 'test', requestTimeoutMs: 50, setupTimeoutMs: 50 }
  const connect = () => forwards.connect({ host: 'kafka-0.nodes', port: 9092 }, options)
  try {
    await expect(connect()).rejects.toThrow(reason)
    clock.mockReturnValue(1000)
    await expect(connect()).rejects.toThrow(reason)
    expect(exits).toHaveLength(2)
  } finally {
    forwards.close()
    await Promise.all(exits)
  }
})
