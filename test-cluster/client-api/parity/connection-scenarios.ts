import { connect } from 'node:net'
import type { Socket } from 'node:net'
import { freePorts } from '@kavka/testkit'
import type { ISocketFactory } from 'kafkajs'
import { eventually } from '../../support/process/eventually.ts'
import { collect, commits } from './consuming.ts'
import { masked } from './normalize.ts'
import { connection, roundTrip } from './round-trip.ts'
import type { Scenarios } from './scenario.ts'

export const connectionScenarios: Scenarios = {
  'brokers can be a function': async (world) => [
    await roundTrip(world, { brokers: async () => world.witness.brokers }),
    await connection(world, { brokers: () => world.witness.brokers }),
    await connection(world, { brokers: () => Promise.reject(new Error('no discovery')) }),
  ],

  'connect fails for an invalid list of brokers': async (world) => [
    await connection(world, { brokers: [] }),
    await connection(world, { brokers: () => [] }),
    await connection(world, { brokers: [7 as unknown as string] }),
  ],

  'values from the environment and misspelled options are accepted': (world) =>
    roundTrip(world, { ssl: '', sasl: '', logLevel: '0', clientID: 'a' } as object),

  'connect skips an unreachable broker': async (world) => {
    const [port] = await freePorts(1)
    const retry = { retries: 10, initialRetryTime: 10 }
    return connection(world, { brokers: [`127.0.0.1:${port}`, ...world.witness.brokers], retry })
  },

  'all connections come from the socketFactory, and disconnect closes them': async (world) => {
    const { socketFactory, sockets, addresses } = recordedSockets()
    const values = await roundTrip(world, { socketFactory })
    await world.dispose()
    await eventually(() => sockets.every(({ destroyed }) => destroyed), { what: 'the sockets are closed' })
    return [values, [...addresses]]
  },

  'a producer and a consumer continue after they lose their connections': async (world) => {
    const topic = await world.topic()
    const { socketFactory, sockets } = recordedSockets()
    const kafka = world.kafka({ socketFactory, retry: { initialRetryTime: 20, retries: 10 } })
    const producer = await world.producer({}, kafka)
    const consumer = await world.consumer({}, kafka)
    await consumer.subscribe({ topic, fromBeginning: true })
    const values = await collect(consumer)
    await producer.send({ topic, messages: [{ value: 'before' }] })
    await commits(world, topic, 1)
    for (const socket of sockets) socket.destroy(new Error('the network failed'))
    await producer.send({ topic, messages: [{ value: 'after' }] })
    await commits(world, topic, 2)
    return [...new Set(values)]
  },

  'a request without a response times out and is retried': async (world) => {
    const topic = await world.topic()
    const { socketFactory, sockets } = recordedSockets()
    const retry = { initialRetryTime: 20, retries: 10 }
    const producer = await world.producer({}, world.kafka({ socketFactory, requestTimeout: 1_000, retry }))
    const send = () => producer.send({ topic, messages: [{ value: 'v' }] })
    await send()
    const timeouts: { apiName: string }[] = []
    producer.on(producer.events.REQUEST_TIMEOUT, ({ payload }) => {
      timeouts.push(payload)
      for (const socket of sockets) socket.resume()
    })
    for (const socket of sockets) socket.pause()
    await send()
    const timeout = timeouts.find(({ apiName }) => apiName === 'Produce')
    return masked(timeout, 'apiVersion', 'correlationId', 'createdAt', 'sentAt', 'pendingDuration')
  },
}

function recordedSockets(): { socketFactory: ISocketFactory; sockets: Socket[]; addresses: Set<string> } {
  const sockets: Socket[] = []
  const addresses = new Set<string>()
  const socketFactory: ISocketFactory = ({ host, port, ssl, onConnect }) => {
    addresses.add(`${host}:${port}, TLS: ${Boolean(ssl)}`)
    sockets.push(connect({ host, port }, onConnect))
    return sockets.at(-1)!
  }
  return { socketFactory, sockets, addresses }
}
