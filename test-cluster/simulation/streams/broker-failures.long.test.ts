/** A producer writes a record a minute after its timestamp, because it has waited for a failed broker. */
import { Producer } from '@kavka/client'
import { EventTopics, latestValues, MINUTE, NUMBERS } from '../../streams/event-topics.ts'
import { clientDepsOf } from '../clients/client-deps.ts'
import type { Define } from './scripted-application.ts'
import { withSimulatedApplication } from './simulated-application.ts'

const QUICK = { requestTimeout: 2_000, connectionTimeout: 1_000 }
const SHORT_TIMEOUTS = { 'request.timeout.ms': 2_000, 'socket.connection.setup.timeout.ms': 1_000 }

const priced: Define = (builder) =>
  builder
    .stream('orders', NUMBERS)
    .leftJoin(builder.table('prices', { store: 'prices', ...NUMBERS }), (_, price) => price ?? 0)
    .to('out', NUMBERS)

test.each([
  ['is frozen', 'freeze', true],
  ['loses power', 'power', true],
  ['fails before the start', 'freeze', false],
] as const)('a table join waits for the row of a producer whose leader %s', (_, how, isRunning) =>
  withSimulatedApplication(async (world) => {
    const now = (): number => Math.floor(world.client.process.wallMs())
    await world.topics.create(['orders', 'prices', 'out'], 1)
    await world.topics.write('prices', [{ key: 'old', value: 1, time: now() }])
    await world.topics.write('orders', [{ key: 'old', value: 0, time: now() }])
    const { application } = world.spawn(priced, QUICK)
    await world.eventually(async () => expect(await world.topics.read('out')).toHaveLength(1))
    if (!isRunning) await application.close()

    const leader = world.hosts.members.find(
      (id) => id === world.admin.cluster.partition({ topic: 'prices', partition: 0 })!.leaderId,
    )!
    if (how === 'freeze') world.cluster.node(leader)!.process.pause()
    else await world.hosts.stop(leader, how)
    const time = now()
    await world.sleep(10_000)
    if (!isRunning) world.spawn(priced, QUICK)
    const properties = { 'bootstrap.servers': world.cluster.bootstrapServers, ...SHORT_TIMEOUTS }
    const topics = new EventTopics(new Producer(properties, clientDepsOf(world.client)))
    await topics.write('orders', [{ key: 'new', value: 0, time: time + 1 }])
    await world.sleep(time + MINUTE - now())
    await topics.write('prices', [{ key: 'new', value: 2, time }])
    await world.eventually(async () => expect(await topics.read('out')).toHaveLength(2), 2 * MINUTE)
    expect(latestValues(await topics.read('out'))).toEqual({ old: 1, new: 2 })
  }, 3),
)
