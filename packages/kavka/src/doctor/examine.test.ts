import { addressText } from '@kavka/client'
import type { BrokerAddress } from '@kavka/client'
import { examine } from './examine.ts'
import type { Probe, NamedListener, AdvertisedNode } from './probe.ts'

interface Host {
  readonly nodeId: number
  readonly clusterId?: string
  readonly advertises: readonly string[]
  readonly listeners?: readonly NamedListener[]
}

/** Simulates brokers by address. Each advertises nodes 1, 2, … at the listed addresses. */
function network(hosts: Readonly<Record<string, Host>>): Probe {
  return async (address, nodeId) => {
    const host = hosts[addressText(address)]
    if (host === undefined) return { kind: 'unreachable', reason: 'connection refused (nothing is listening)' }
    const nodes = host.advertises.map((text, index): AdvertisedNode => ({ nodeId: index + 1, address: at(text) }))
    return {
      kind: 'broker',
      clusterId: host.clusterId ?? 'c',
      nodes,
      isExpected: nodeId === null || nodeId === host.nodeId,
      listeners: host.listeners ?? [],
    }
  }
}

function at(text: string): BrokerAddress {
  const [host, port] = text.split(':')
  return { host: host!, port: Number(port) }
}

async function problemsOf(first: string, hosts: Readonly<Record<string, Host>>): Promise<readonly string[]> {
  const findings = await examine([at(first)], network(hosts))
  return findings.flatMap(({ kind, address, text }) => (kind === 'fine' ? [] : [`${kind} ${address}: ${text}`]))
}

const both = ['shop:9092', 'shop:9093']

test('finds no problem if all advertised addresses are correct', async () => {
  expect(
    await problemsOf('shop:9092', {
      'shop:9092': { nodeId: 1, advertises: both },
      'shop:9093': { nodeId: 2, advertises: both },
    }),
  ).toEqual([])
})

test('reports an unreachable bootstrap address', async () => {
  expect(await problemsOf('shop:9092', {})).toEqual([
    expect.stringMatching(/^problem shop:9092: connection refused.*Check that the node is running/),
  ])
})

test('reports an advertised address that resolves only inside containers', async () => {
  const [problem] = await problemsOf('shop:9092', { 'shop:9092': { nodeId: 1, advertises: ['kafka-1:9092'] } })
  expect(problem).toMatch(
    /node 1 advertises kafka-1:9092.*advertised\.listeners=PLAINTEXT:\/\/shop:9092; containers need a second listener/,
  )
})

test.each([
  ['localhost:9092', 'svc.cluster.local', true],
  ['127.0.0.1:19092', 'svc.example', true],
  ['shop:30092', 'svc', false],
])('advises Helm values if %s lists a pod in %s', async (first, domain, isForwarded) => {
  const [problem] = await problemsOf(first, { [first]: { nodeId: 1, advertises: [`k-1.k-nodes.web.${domain}:9092`] } })
  expect(problem).toMatch(/external\.addresses.*kubectl -n web get pod k-1/)
  expect(problem).not.toContain('advertised.listeners')
  expect(problem!.includes('port-forward')).toBe(isForwarded)
})

test('reports localhost advertised to remote clients', async () => {
  const [problem] = await problemsOf('shop:9092', { 'shop:9092': { nodeId: 1, advertises: ['localhost:9092'] } })
  expect(problem).toMatch(
    /localhost resolves to each client's own host: set advertised\.listeners=PLAINTEXT:\/\/shop:9092 on node 1/,
  )
})

test('reports two nodes that advertise the same address', async () => {
  const advertises = ['shop:9092', 'shop:9092']
  const problems = await problemsOf('shop:9092', { 'shop:9092': { nodeId: 1, advertises } })
  expect(problems).toEqual([
    expect.stringContaining('nodes 1 and 2 advertise the same address'),
    expect.stringContaining('expected node 2, but another node of the cluster responded'),
  ])
})

test('reports an address that belongs to another cluster', async () => {
  const problems = await problemsOf('shop:9092', {
    'shop:9092': { nodeId: 1, advertises: both },
    'shop:9093': { nodeId: 2, clusterId: 'd', advertises: both },
  })
  expect(problems).toEqual([expect.stringContaining('a node of another cluster responded (d)')])
})

test('checks the other listeners and allows an unreachable internal one', async () => {
  const listeners = [
    { name: 'INSIDE', address: at('kafka-1:19092') },
    { name: 'OUTSIDE', address: at('gate:443') },
  ]
  const problems = await problemsOf('shop:9092', {
    'shop:9092': { nodeId: 1, advertises: ['shop:9092'], listeners },
    'gate:443': { nodeId: 1, advertises: ['lost:443'] },
  })
  expect(problems).toEqual([
    expect.stringMatching(/^remark kafka-1:19092: listener INSIDE of node 1 is unreachable from this host/),
    expect.stringMatching(/^problem lost:443: node 1 advertises/),
  ])
})
