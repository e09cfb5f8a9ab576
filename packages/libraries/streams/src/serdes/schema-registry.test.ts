/** The formats on a mock registry, and failures on a scripted server. test-cluster/streams uses a real registry. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'

import { JoinWindows, SchemaRegistry, Serdes, StreamsBuilder, TopologyTestDriver } from '../index.ts'
import type { SchemaRegistryOptions, Serde } from '../index.ts'

const record = (...fields: object[]) => ({ type: 'record', name: 'Order', fields })
const mock = (): SchemaRegistry => new SchemaRegistry({ url: 'mock://' })
const convert = (writer: Serde<unknown>, reader: Serde<unknown>, value: unknown): unknown =>
  reader.deserialize(writer.serialize(value, 't'), 't')

describe('formats', () => {
  test('Avro keeps bytes, unions, collections and non-finite numbers', () => {
    const schema = record(
      { name: 'raw', type: 'bytes' },
      { name: 'notes', type: { type: 'array', items: ['null', 'string'] } },
      { name: 'rates', type: { type: 'map', values: 'double' } },
      { name: 'next', type: ['null', 'Order'], default: null },
    )
    const inner = { raw: Buffer.alloc(0), notes: [], rates: {}, next: null }
    const value = { raw: Buffer.of(0, 255), notes: [null, 'ü'], rates: { a: NaN, b: 1e18 }, next: inner }
    const serde = mock().avro({ schema })
    expect(convert(serde, serde, value)).toEqual(value)
  })

  test("Avro reads a record as the serde's schema, with defaults, aliases and promotions", () => {
    const registry = mock()
    const state = (symbols: string[]) => ({
      name: 'state',
      type: { type: 'enum', name: 'S', symbols, default: 'OTHER' },
    })
    const writer = registry.avro({
      schema: record({ name: 'n', type: 'int' }, { name: 'gone', type: 'string' }, state(['NEW', 'OTHER'])),
    })
    const added = { name: 'tags', type: { type: 'array', items: 'string' }, default: ['x'] }
    const renamed = { name: 'count', aliases: ['n'], type: ['null', 'long'] }
    const value = { n: 1, gone: '', state: 'NEW' }
    const reader = registry.avro({ schema: record(renamed, added, state(['OTHER'])), longs: 'bigint' })
    expect(convert(writer, reader, value)).toEqual({ count: 1n, tags: ['x'], state: 'OTHER' })
    const reading = (field: object) => () => convert(writer, registry.avro({ schema: record(field) }), value)
    expect(reading({ name: 'id', type: 'int' })).toThrow('Order.id: the writer has no such field')
    expect(reading({ name: 'n', type: 'string' })).toThrow("the reader's string cannot read the writer's int")
  })

  test('an Avro long is never rounded', () => {
    const registry = mock()
    const exact = registry.avro({ schema: '"long"', longs: 'bigint' })
    expect(convert(exact, exact, 2n ** 62n + 1n)).toBe(2n ** 62n + 1n)
    expect(() => convert(exact, registry.avro({ schema: '"long"' }), 2n ** 53n)).toThrow('read longs as bigint')
  })

  test('Protobuf writes the indexes of its message, and rejects another message', () => {
    const registry = mock()
    const schema = 'syntax = "proto3"; package shop; message A {} message B { int64 order_id = 1; bytes raw = 2; }'
    const serde = registry.protobuf({ schema, message: 'B' })
    expect(serde.serialize({ orderId: 1n }, 't').toString('hex')).toBe('000000000102020801')
    expect(convert(serde, serde, { orderId: 7, raw: Buffer.of(255) })).toEqual({ orderId: '7', raw: '/w==' })
    expect(() => convert(serde, registry.protobuf({ schema }), {})).toThrow('of type shop.B, not shop.A')
    expect(() => registry.protobuf({ schema, message: 'C' })).toThrow('choose from shop.A, shop.B')
  })

  test('a wrong value, and data in another format, are errors', () => {
    const registry = mock()
    const json = registry.jsonSchema({ schema: { type: 'object', required: ['id'] } })
    expect(() => json.serialize({}, 't')).toThrow(/with schema 1 for topic t: .*id/)
    expect(() => json.serialize({ id: NaN }, 't')).toThrow('property id: it is NaN')
    expect(() => json.serialize({ id: new Map() }, 't')).toThrow('property id: it is a Map')
    expect(() => json.deserialize(Buffer.from('{}'), 't')).toThrow('Unknown magic byte')
    expect(() => convert(json, registry.avro({ schema: '"int"' }), { id: 1 })).toThrow('has the type JSON')
  })

  test('a JSON Schema value keeps its long numbers', () => {
    const json = mock().jsonSchema({ schema: { type: 'object', properties: { id: { type: 'integer' } } } })
    const bytes = json.serialize({ id: 9007199254740993n }, 't')
    expect(String(json.serialize(json.deserialize(bytes, 't'), 't'))).toContain('{"id":9007199254740993}')
  })

  test.each([
    ['url must start with http', () => new SchemaRegistry({ url: 'localhost:8081' })],
    ['url must start with http', () => new SchemaRegistry({} as never)],
    ['ssl needs an https URL', () => new SchemaRegistry({ url: 'http://localhost', ssl: {} })],
    ['auth must be', () => new SchemaRegistry({ url: 'mock://', auth: { username: 'a' } as never })],
    ['unknown option subject', () => mock().avro({ subject: 's' } as never)],
    ['AVRO schema is invalid', () => mock().avro({ schema: '"nothing"' })],
    ['needs a schema without references', () => mock().avro()],
  ])('a wrong option fails at once: %s', (message, create) => expect(create).toThrow(message))
})

test('the test driver runs joins and tables with registry keys and values on a mock registry', () => {
  const registry = mock()
  const serdes = {
    key: registry.avro<string>({ schema: '"string"' }),
    value: registry.avro<{ n: number }>({ schema: record({ name: 'n', type: 'int' }) }),
  }
  const builder = new StreamsBuilder()
  builder
    .stream('a', serdes)
    .leftJoin(builder.stream('b', serdes), (a, b) => ({ n: a.n + (b?.n ?? 0) }), JoinWindows.of(5, { grace: 0 }), {
      name: 'j',
    })
    .toTable({ store: 'sums', ...serdes })
    .groupBy((_, sum) => [String(sum.n), sum], serdes)
    .count({ store: 'counts' })
    .toStream()
    .to('out')
  using driver = new TopologyTestDriver(builder.build())
  driver.input('a', serdes).pipe('k', { n: 1 }, 0)
  driver.input('b', serdes).pipe('k', { n: 2 }, 1)
  expect(driver.output('out', { ...serdes, value: Serdes.long }).readPairs()).toEqual([['3', 1]])
})

describe('a registry that fails', () => {
  const SCHEMA = [200, { schema: '"int"' }] as const
  const UNAVAILABLE = [503, {}] as const
  type Step = readonly [number, object] | 'reset'

  /** Pipes one record of schema 9. The last step of the script repeats. */
  async function consume(script: Step[], options: Partial<SchemaRegistryOptions> = {}) {
    const credentials: unknown[] = []
    await using server = createServer((request, response) => {
      credentials.push(request.headers.authorization)
      const step = script.length > 1 ? script.shift()! : script[0]!
      if (step === 'reset') request.socket.destroy()
      else response.writeHead(step[0], { connection: 'close' }).end(JSON.stringify(step[1]))
    }).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const registry = new SchemaRegistry({
      url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      ...options,
    })
    const builder = new StreamsBuilder()
    builder.stream('in', { key: Serdes.string, value: registry.avro<number>() }).to('out', { value: Serdes.integer })
    using driver = await TopologyTestDriver.create(builder.build(), { deadLetterTopic: 'dlq' })
    driver.input('in', { key: Serdes.string, value: Serdes.bytes }).pipe('k', Buffer.of(0, 0, 0, 0, 9, 2))
    await driver.settled()
    return { topics: driver.takeRecords().map(({ topic }) => topic), credentials }
  }

  test('is retried, with a new token for each request', async () => {
    let tokens = 0
    const result = await consume(['reset', UNAVAILABLE, SCHEMA], { auth: { token: async () => `t${++tokens}` } })
    expect(result).toEqual({ topics: ['out'], credentials: ['Bearer t1', 'Bearer t2', 'Bearer t3'] })
  })

  test('sends a record to the dead-letter topic only if its schema does not exist', async () => {
    const { topics, credentials } = await consume([[404, { error_code: 40403 }]], {
      auth: { username: 'a', password: 'ü' },
    })
    expect([topics, credentials[0]]).toEqual([['dlq'], 'Basic YTrDvA=='])
  })

  test.each<[Step, string]>([
    [UNAVAILABLE, 'failed for 0 ms (retryTimeout)'],
    ['reset', 'failed for 0 ms (retryTimeout)'],
    [[401, { error_code: 401, message: 'Unauthorized' }], 'Check the option auth'],
    [[404, {}], 'Check that url is a schema registry'],
  ])('stops the application after %j', async (step, message) => {
    await expect(consume([step], { retryTimeout: 0 })).rejects.toThrow(message)
  })
})
