/** `kavka topic erase` reports success only when no file on any disk has the value. */
import { Producer } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { runEmbedded } from '@kavka/kavka/embedded-commands'
import { ClientRole } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { storedRecords } from '@kavka/records'
import { clientDepsOf } from '../clients/client-deps.ts'
import { withTieredCluster } from '../tiering/tiered-cluster.ts'
import type { TieredCluster } from '../tiering/tiered-cluster.ts'
import { Commands } from './commands.ts'
import { filesIn } from './disk-copies.ts'

interface Erased {
  readonly isErased: boolean
  readonly tombstones: readonly { readonly partition: number }[]
  readonly missingKeys: readonly string[]
  readonly pending: readonly { readonly broker: number; readonly reason: string }[]
}

const SECRET = 'Baker Street 221b'
const PARTITIONS = [0, 1, 2]

class Customers {
  readonly test: TieredCluster
  readonly client: KafkaClient

  constructor(test: TieredCluster) {
    this.test = test
    this.client = new Commands(test.client.address, test.client.process, test.cluster).connect()
  }

  producer(properties: Record<string, string> = {}): Producer {
    const { client, cluster, world } = this.test
    const host = { address: client.address, process: client.process, random: world.random('producer'), cluster }
    const bootstrap = { 'bootstrap.servers': cluster.bootstrapServers }
    return new Producer({ ...bootstrap, ...properties }, clientDepsOf(host, ClientRole.APPLICATION))
  }

  /** Small writes to several partitions also go to the journal. Alice is in two partitions, as after a repartition. */
  async fill(): Promise<void> {
    const producer = this.producer()
    for (let round = 0; round < 30; round++) {
      const writes = PARTITIONS.map((partition) => {
        const isAlice = round % 10 === 9 && partition > 0
        return producer.send(recordOf(partition, isAlice ? 'alice' : `other-${round}`, isAlice ? SECRET : 'kept'))
      })
      await Promise.all(writes)
    }
    await producer.close()
  }

  kavka(line: string): Promise<Erased> {
    return runEmbedded(line.split(' '), this.client) as Promise<Erased>
  }

  filesWithSecret(): string[] {
    const { cluster } = this.test
    return cluster.nodeIds.flatMap((id) => {
      const { disk } = cluster.machine(id)
      return [...filesIn(disk)].filter((path) => disk.peek(path).includes(SECRET)).map((path) => `${id}:${path}`)
    })
  }

  async otherKeys(): Promise<number> {
    const scan = storedRecords(this.client, 'customers', { matches: ({ value }) => value?.toString() === 'kept' })
    return (await Array.fromAsync(scan)).flat().length
  }
}

function recordOf(partition: number, key: string | Buffer, value: string | null) {
  return { topic: 'customers', partition, key: Buffer.from(key), value: value === null ? null : Buffer.from(value) }
}

function withCustomers(settings: string, scenario: (customers: Customers) => Promise<void>): Promise<void> {
  const options = { nodeCount: 3, voterCount: 3, operator: { dataDirectories: ['/data'] } }
  return withTieredCluster(options, async (test) => {
    const customers = new Customers(test)
    await customers.kavka(`topic create customers -p 3 -r 3 ${settings}`)
    await customers.fill()
    await scenario(customers)
    customers.client.close()
  })
}

const COMPACTED = '-c cleanup.policy=compact'

test('erases a key from all its partitions, the replaced segments and the journals, and keeps the other keys', () =>
  withCustomers(COMPACTED, async (customers) => {
    expect(customers.filesWithSecret()).toContainEqual(expect.stringMatching(/journal$/))
    const erased = await customers.kavka('topic erase customers alice nobody')
    expect(erased).toMatchObject({
      isErased: true,
      missingKeys: ['nobody'],
      tombstones: [{ partition: 1 }, { partition: 2 }],
    })
    expect([customers.filesWithSecret(), await customers.otherKeys()]).toEqual([[], 84])
    expect(await customers.kavka('topic erase customers alice')).toMatchObject({ isErased: true, missingKeys: [] })
  }))

test('does not report success for a key that is written again', () =>
  withCustomers(COMPACTED, async (customers) => {
    const erased = customers.kavka('topic erase customers alice')
    await customers.test.sleep(500)
    const producer = customers.producer()
    await producer.send(recordOf(0, 'alice', SECRET))
    await producer.close()
    expect(await erased).toMatchObject({ isErased: false, rewrittenKeys: ['alice'] })
  }))

test('names a broker that is down and has no replica, because it can have a former one', () =>
  withCustomers(COMPACTED, async (customers) => {
    await customers.test.hosts.stop(3 as NodeId, 'kill')
    await customers.test.sleep(10_000)
    await customers.kavka(`topic create moved -p 1 -r 2 ${COMPACTED}`)
    const producer = customers.producer()
    await producer.send({ ...recordOf(0, 'alice', SECRET), topic: 'moved' })
    await producer.close()
    const { pending } = await customers.kavka('topic erase moved alice --timeout 20s')
    expect(pending).toContainEqual(expect.objectContaining({ broker: 3, reason: expect.stringContaining('former') }))
    await customers.test.heal()
    expect(await customers.kavka('topic erase moved alice')).toMatchObject({ isErased: true })
  }))

test.each(['kill', 'power'] as const)('names a broker that is down after %s, and completes when it is back', (how) =>
  withCustomers(COMPACTED, async (customers) => {
    const { test } = customers
    await test.hosts.stop(3 as NodeId, how)
    await test.sleep(10_000)
    const first = await customers.kavka('topic erase customers alice --timeout 30s')
    expect([first.isErased, new Set(first.pending.map(({ broker }) => broker))]).toEqual([false, new Set([3])])
    const second = customers.kavka('topic erase customers alice')
    await test.heal()
    expect([(await second).isErased, customers.filesWithSecret(), await customers.otherKeys()]).toEqual([true, [], 84])
  }),
)

test('waits for an open transaction, and erases aborted values although an aborted tombstone follows them', () =>
  withCustomers(COMPACTED, async (customers) => {
    const producer = customers.producer({ 'transactional.id': 'till' })
    await producer.initTransactions()
    producer.beginTransaction()
    await producer.send(recordOf(0, 'alice', SECRET))
    await producer.send(recordOf(1, 'alice', null))
    const { pending } = await customers.kavka('topic erase customers alice --timeout 20s')
    expect(pending).toContainEqual(expect.objectContaining({ reason: 'a transaction is open at offset 30' }))
    await producer.abortTransaction()
    await producer.close()
    expect([(await customers.kavka('topic erase customers alice')).isErased, customers.filesWithSecret()]).toEqual([
      true,
      [],
    ])
  }))

test('respects min.compaction.lag.ms, and refuses text that it cannot compare and a topic that is not compacted', () =>
  withCustomers(`${COMPACTED} -c min.compaction.lag.ms=1h`, async (customers) => {
    const { pending } = await customers.kavka('topic erase customers alice --timeout 20s')
    expect(pending[0]!.reason).toBe('it compacts only after min.compaction.lag.ms=3600000')
    const producer = customers.producer()
    await producer.send(recordOf(0, Buffer.from([0, 0, 0, 42]), SECRET))
    await producer.close()
    await expect(customers.kavka('topic erase customers 42')).rejects.toThrow('give their bytes with --hex')
    await customers.test.configure('customers', { 'min.compaction.lag.ms': '0' })
    expect(await customers.kavka('topic erase customers 0x0000002a 616c696365 --hex')).toMatchObject({ isErased: true })
    expect(customers.filesWithSecret()).toEqual([])
    await customers.test.configure('customers', { 'cleanup.policy': 'delete' })
    await expect(customers.kavka('topic erase customers other-3')).rejects.toThrow(
      /not compacted.* offset 3 of partition 0/,
    )
  }))
