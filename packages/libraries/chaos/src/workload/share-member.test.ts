import { NotConnectedError } from '@kavka/client'
import type { Connect } from '@kavka/client'
import { MockBroker } from '@kavka/client/testing'
import type { WorkloadContext } from './client-process.ts'
import { ShareMember } from './share-member.ts'

test("a share consumer uses the cluster's way to connect, such as a port-forward", async () => {
  const route = Promise.withResolvers<string>()
  const advertised = await MockBroker.start({ ApiVersions: () => (route.resolve('direct'), 'close') })
  const connect: Connect = (address) => {
    route.resolve('port-forward')
    return Promise.reject(new NotConnectedError(address, 'the pod is down'))
  }
  const access = { properties: { 'bootstrap.servers': advertised.address }, connect }
  const context = { access, view: { topic: 't' }, errors: new Map() } as unknown as WorkloadContext
  const member = new ShareMember({ group: 'g', name: 'sharer', manner: 'accepts' }, context)
  const running = member.run()
  await route.promise
  member.stop()
  await running.finally(() => advertised.stop())
  expect(await route.promise).toBe('port-forward')
})
