import { silentLogger } from '@kavka/kernel'
import type { HostLimit } from '@kavka/kernel'
import { ConnectionLimits } from './connection-limits.ts'
import type { ConnectionLimitsOptions, LimitedListener } from './connection-limits.ts'

const addresses = new Map([
  [
    'batch.example',
    [
      { address: '10.0.0.9', family: 4 },
      { address: '2001:db8:0::9', family: 6 },
    ],
  ],
  ['10.0.0.9', [{ address: '10.0.0.9', family: 4 }]],
])

const clients: LimitedListener = { name: 'CLIENTS', beyondLimit: 'nobody' }
const shared: LimitedListener = { name: 'SHARED', beyondLimit: 'nodes' }
const internal: LimitedListener = { name: 'INTERNAL', beyondLimit: 'everybody' }
const unlimited: ConnectionLimitsOptions = {
  connectionsMax: 9,
  connectionsPerIpMax: 9,
  perIpOverrides: [],
  connectionsMaxOfListeners: new Map(),
}

function limitsOf(
  options: Partial<ConnectionLimitsOptions>,
  descriptorsMax = Infinity,
  heapBytesMax = Infinity,
): ConnectionLimits {
  return new ConnectionLimits(
    { connectionsMax: 3, connectionsPerIpMax: 2, perIpOverrides: [], connectionsMaxOfListeners: new Map(), ...options },
    {
      logger: silentLogger,
      descriptorsMax,
      heapBytesMax,
      lookUp: async (host) => addresses.get(host) ?? Promise.reject(new Error(`ENOTFOUND ${host}`)),
    },
  )
}

test('per-address and total limits count only open connections', async () => {
  const limits = limitsOf({ perIpOverrides: [{ host: '10.0.0.9', count: 1 }] })
  await limits.prepare()
  expect(limits.admit('10.0.0.1', clients)).toBeNull()
  expect(limits.admit('10.0.0.1', clients)).toBeNull()
  expect(limits.admit('10.0.0.1', clients)).toContain('max.connections.per.ip=2')
  expect(limits.admit('10.0.0.9', clients)).toBeNull()
  limits.release('10.0.0.1', clients)
  expect(limits.admit('10.0.0.9', clients)).toContain('max.connections.per.ip=1')
  expect(limits.admit('10.0.0.1', clients)).toBeNull()
  expect(() => limits.release('10.0.0.7', clients)).toThrow('admitted')
})

describe('beyond max.connections', () => {
  /** Connects clients in sequence and records which ones are served. */
  function clientsOf(limits: ConnectionLimits) {
    const begun: string[] = []
    const come = (name: string, listener = clients): (() => void) => {
      const begin = (): void => void begun.push(name)
      expect([limits.admit(name, listener), limits.clientDetected(listener, begin)]).toEqual([null, null])
      return () => limits.release(name, listener, begin)
    }
    return { begun, come }
  }

  test('clients wait in order until others disconnect or the limit is raised', () => {
    const limits = limitsOf({ connectionsMax: 1 })
    const { begun, come } = clientsOf(limits)
    const [leaveA, , leaveC] = ['a', 'b', 'c', 'd', 'e'].map((name) => come(name))
    expect([begun, limits.waiting]).toEqual([['a'], 4])
    leaveC!()
    leaveA!()
    expect(begun).toEqual(['a', 'b'])
    limits.reconfigure({ ...unlimited, connectionsMax: 2 })
    expect([begun, limits.waiting]).toEqual([['a', 'b', 'd'], 1])
  })

  test("a listener's own limit delays only its own clients", () => {
    const limits = limitsOf({
      connectionsMax: 3,
      connectionsMaxOfListeners: new Map([
        ['CLIENTS', 1],
        ['INTERNAL', 1],
      ]),
    })
    const { begun, come } = clientsOf(limits)
    const [leaveA] = ['a', 'b', 'c'].map((name) => come(name))
    const leaveD = come('d', shared)
    come('e', internal)
    come('f', internal)
    come('g', shared)
    expect([begun, limits.waiting]).toEqual([['a', 'd', 'e'], 4])
    leaveD()
    leaveA!()
    expect(begun).toEqual(['a', 'd', 'e', 'g', 'b'])
  })

  test('inter-node listeners are exempt', () => {
    const limits = limitsOf({ connectionsMax: 0 })
    const { begun, come } = clientsOf(limits)
    come('client', shared)
    come('node', internal)
    expect(begun).toEqual(['node'])
  })
})

test('an override for an unresolvable host is rejected', async () => {
  await expect(limitsOf({ perIpOverrides: [{ host: 'nowhere.example', count: 5 }] }).prepare()).rejects.toThrow(
    'nowhere.example has no address',
  )
})

test("a host's limit applies to each of its addresses", async () => {
  const limits = limitsOf({ perIpOverrides: [{ host: 'batch.example', count: 0 }] })
  await limits.prepare()
  expect(limits.admit('10.0.0.9', clients)).toContain('max.connections.per.ip=0')
  expect(limits.admit('2001:db8::9', clients)).toContain('max.connections.per.ip=0')
  expect(limits.admit('10.0.0.1', clients)).toBeNull()
})

test('a dynamic change applies once its hosts resolve, and is ignored if one does not', async () => {
  const limits = limitsOf({ perIpOverrides: [{ host: 'batch.example', count: 0 }] })
  await limits.prepare()
  const change = async (
    connectionsPerIpMax: number,
    perIpOverrides: readonly HostLimit[],
  ): Promise<readonly (string | null)[]> => {
    limits.reconfigure({ ...unlimited, connectionsPerIpMax, perIpOverrides })
    await new Promise((resolve) => setImmediate(resolve))
    return [limits.admit('10.0.0.9', clients), limits.admit('10.0.0.1', clients)]
  }
  // Without its override, this limit would block all clients.
  expect(await change(0, [{ host: 'nowhere.example', count: 5 }])).toEqual([
    expect.stringContaining('max.connections.per.ip=0'),
    null,
  ])
  expect(await change(0, [{ host: 'batch.example', count: 1 }])).toEqual([
    null,
    expect.stringContaining('max.connections.per.ip=0'),
  ])
  expect(await change(2, [])).toEqual([null, null])
})

describe('file descriptors', () => {
  const plenty = { connectionsMax: 1_000, connectionsPerIpMax: 1_000 }

  test('a small heap limits connections before the descriptors do, and nodes can still connect', () => {
    const limits = limitsOf(plenty, 1_000_000, 1_024 * 9_000)
    for (let count = 0; count < 768; count++) expect(limits.admit('10.0.0.1', clients)).toBeNull()
    expect(limits.admit('10.0.0.1', clients)).toContain('increase the heap')
    expect(limits.admit('10.0.0.2', internal)).toBeNull()
  })

  test('descriptors are reserved for logs and for inter-node connections', () => {
    const limits = limitsOf(plenty, 1_024)
    for (let count = 0; count < 768; count++)
      expect([limits.admit('10.0.0.1', shared), limits.clientDetected(shared, () => {})]).toEqual([null, null])
    expect(limits.admit('10.0.0.1', clients)).toContain('ulimit -n')
    expect(limits.admit('10.0.0.2', shared)).toBeNull()
    expect(limits.clientDetected(shared, () => {})).toContain('the 1024 file descriptors')
    for (let count = 769; count < 896; count++) expect(limits.admit('10.0.0.2', internal)).toBeNull()
    expect(limits.admit('10.0.0.2', internal)).toContain('896 connections are open')
  })

  test.each([
    [200, 72],
    [130, 33],
  ])('%i descriptors allow %i connections', (descriptorsMax, expected) => {
    const limits = limitsOf(plenty, descriptorsMax)
    let count = 0
    while (limits.admit('10.0.0.1', internal) === null) count++
    expect(count).toBe(expected)
  })

  test('the oldest connection that has sent nothing is evicted first, and active connections are kept', () => {
    const limits = limitsOf(plenty, 200)
    const evicted: number[] = []
    const comers = Array.from({ length: 72 }, (_, index) => () => void evicted.push(index))
    for (const comer of comers) expect(limits.admit('10.0.0.1', shared, comer)).toBeNull()
    limits.spoke(comers[0]!)
    expect([limits.admit('10.0.0.2', internal), limits.admit('10.0.0.2', internal), evicted]).toEqual([
      null,
      null,
      [1, 2],
    ])
    limits.release('10.0.0.1', shared, null, comers[1])
    expect([limits.admit('10.0.0.2', internal), evicted]).toEqual([null, [1, 2, 3]])
    for (const comer of comers) limits.spoke(comer)
    expect(limits.admit('10.0.0.2', internal)).toContain('72 connections are open')
  })
})
