import dns from 'node:dns'
import { sleep, systemScheduler } from '@kavka/kernel'
import { freePorts } from '@kavka/testkit'
import { dial, plaintext } from './grpc-client.ts'
import { passThrough } from './service-provider.ts'

test('a channel shares a slow lookup, and leaves the event loop running if the host refuses connections', async () => {
  const [port] = await freePorts(1)
  const lookUp = (_host: string, _options: object, found: (error: null, all: object) => void): void =>
    void sleep(systemScheduler, 100).then(() => found(null, [{ address: '127.0.0.1', family: 4 }]))
  const lookup = jest.spyOn(dns, 'lookup').mockImplementation(lookUp as unknown as typeof dns.lookup)
  const deps = { scheduler: systemScheduler, credentialsOf: plaintext }
  const connection = dial({ host: 'slow.test', port: port! }, deps, () => {})
  try {
    const error = await new Promise((resolve) =>
      connection.client.makeUnaryRequest('/a/b', passThrough, passThrough, Buffer.alloc(0), resolve),
    )
    expect(error).toMatchObject({ message: expect.stringContaining('ECONNREFUSED') })
    await sleep(systemScheduler, 50)
    expect(lookup).toHaveBeenCalledTimes(1)
  } finally {
    connection.close()
    lookup.mockRestore()
  }
})
