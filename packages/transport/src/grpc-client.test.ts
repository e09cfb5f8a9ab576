import { setImmediate as nextTick } from 'node:timers/promises'
import type { ChannelCredentials } from '@grpc/grpc-js'
import { systemScheduler } from '@kavka/kernel'
import { freePorts } from '@kavka/testkit'
import { dial, plaintext } from './grpc-client.ts'
import { passThrough } from './service-provider.ts'

test.each(['at once', 'in a microtask', 'when its canceled call ends'])(
  'a new channel that is closed %s does not keep reconnecting',
  async (when) => {
    const address = { host: '127.0.0.1', port: (await freePorts(1))[0]! }
    // grpc-js holds a connector for as long as it wants to connect.
    let connectors = 0
    const base = plaintext(address)
    const counting = Object.create(base) as ChannelCredentials
    counting._createSecureConnector = (...parameters) => {
      connectors++
      return {
        ...base._createSecureConnector(...parameters),
        destroy: () => {
          connectors--
        },
      }
    }
    const channel = dial(address, { scheduler: systemScheduler, credentialsOf: () => counting }, () => {})
    const ended = new Promise((resolve) => {
      const call = channel.client.makeUnaryRequest<Buffer, Buffer>(
        '/test/Call',
        passThrough,
        passThrough,
        Buffer.alloc(0),
        resolve,
      )
      if (when === 'when its canceled call ends') call.cancel()
    })
    if (when === 'in a microtask') await Promise.resolve()
    if (when === 'when its canceled call ends') await ended
    channel.close()
    // The address is resolved in the first tick.
    await nextTick()
    await nextTick()
    expect(connectors).toBe(0)
  },
)
