import { metadataOf, MockBroker } from '@kavka/client/testing'
import type { Terminal } from '../../tool.ts'
import { brokerApiVersions } from './broker-api-versions.ts'

test('a broker that is away gets one attempt, and the other brokers are still printed', async () => {
  let attempts = 0
  const away = await MockBroker.start({
    ApiVersions: () => {
      attempts++
      return 'close'
    },
  })
  const live: MockBroker = await MockBroker.start({
    Metadata: () =>
      metadataOf([
        { nodeId: 2, port: live.port },
        { nodeId: 1, port: away.port },
      ]),
  })
  let output = ''
  const terminal: Partial<Terminal> = { out: (text) => void (output += text), err: () => {}, onInterrupt: () => {} }
  try {
    expect(await brokerApiVersions(['--bootstrap-server', live.address], terminal as Terminal)).toBe(0)
  } finally {
    await Promise.all([away.stop(), live.stop()])
  }
  expect(output).toMatch(/\(id: 1 .*\) -> ERROR: .*\n.*\(id: 2 .*\) -> \(\n\tProduce\(0\)/)
  expect(attempts).toBe(1)
})
