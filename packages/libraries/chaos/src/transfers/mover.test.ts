import { ClientClosedError } from '@kavka/client'
import { freePorts } from '@kavka/testkit'
import { Mover } from './mover.ts'

test('an aborted mover stops waiting for the transaction coordinator of an unreachable cluster', async () => {
  const [port] = await freePorts(1)
  const errors: unknown[] = []
  const mover = new Mover(
    {
      name: 'mover',
      clientProperties: { 'bootstrap.servers': `127.0.0.1:${port}` },
      group: 'movers',
      sessionMs: 6000,
      input: 'orders',
      output: 'postings',
      outputPartitions: 1,
    },
    { random: () => 1, attempts: new Map(), failed: (error) => errors.push(error) },
  )
  const running = mover.run()
  mover.abort()
  await running
  expect(errors).toEqual([expect.any(ClientClosedError)])
})
