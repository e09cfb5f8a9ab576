import { sleep, systemScheduler } from '@kavka/kernel'
import { freePorts } from '@kavka/testkit'
import { dial, plaintext } from './grpc-client.ts'
import { passThrough } from './service-provider.ts'

test('a channel to a host name that refuses connections leaves the event loop running', async () => {
  const [port] = await freePorts(1)
  const deps = { scheduler: systemScheduler, credentialsOf: plaintext }
  const connection = dial({ host: 'localhost', port: port! }, deps, () => {})
  try {
    for (let calls = 0; calls < 3; calls++) {
      const error = await new Promise((resolve) =>
        connection.client.makeUnaryRequest('/a/b', passThrough, passThrough, Buffer.alloc(0), resolve),
      )
      expect(error).toMatchObject({ message: expect.stringContaining('No connection established') })
      await sleep(systemScheduler, 150)
    }
  } finally {
    connection.close()
  }
})
