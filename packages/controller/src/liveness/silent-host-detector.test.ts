import { seededRandom, silentLogger } from '@kavka/kernel'
import type { LeaderEpoch, NodeId } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import type { MetadataImage } from '../metadata/image.ts'
import { VoterDirectory } from '../quorum/voter-directory.ts'
import { settingsOf } from '../testing/test-cluster.ts'
import type { SilenceEvidence } from './evidence.ts'
import { ClusterClock } from './cluster-clock.ts'
import { SilentHostDetector } from './silent-host-detector.ts'

interface Layout {
  readonly voters?: readonly number[]
  readonly brokers?: readonly number[]
  /** The host of each broker that shares one. */
  readonly hosts?: Readonly<Record<number, number>>
  /** Nodes of a version without pings. */
  readonly stopped?: readonly number[]
  /** Nodes that know only one contact and no voters. */
  readonly joining?: readonly number[]
  readonly delayMs?: number
  readonly properties?: Readonly<Record<string, string>>
  /** Nodes that no probe reaches. */
  readonly firewalled?: readonly number[]
  /** Probes of a node that is cut off are refused: by a firewall, or by its host after the process has exited. */
  readonly refusedBy?: 'firewall' | 'host'
}

/** Detectors on a simulated network. Node 1 is the active controller. */
class Nodes {
  readonly scheduler = new VirtualScheduler()
  readonly detectors = new Map<number, SilentHostDetector>()
  readonly fenced = new Map<number, SilenceEvidence & { readonly atMs: number; readonly heldLease: boolean }>()
  readonly suspected = new Set<string>()
  readonly stalled = new Set<number>()
  isCut: (from: number, to: number) => boolean = () => false
  readonly #layout: Layout

  constructor(layout: Layout) {
    this.#layout = layout
    const { voters = [1, 2, 3], brokers = [1, 2, 3, 4], hosts = {}, stopped = [] } = layout
    const registrations = brokers.map((id) => {
      return [id, { id, epoch: 10, fenced: false, hostId: hosts[id], endpoints: [{ host: '', port: id }] }] as const
    })
    const image = { brokers: new Map(registrations) } as unknown as MetadataImage
    for (const id of new Set([...voters, ...brokers]))
      if (!stopped.includes(id)) this.#start(id as NodeId, voters, image)
  }

  static async running(layout: Layout = {}): Promise<Nodes> {
    const nodes = new Nodes(layout)
    await nodes.scheduler.advance(2_010)
    return nodes
  }

  /** Resolves to the brokers that were fenced. */
  async unplug(...ids: number[]): Promise<number[]> {
    this.isCut = (from, to) => ids.includes(from) !== ids.includes(to)
    return await this.wait()
  }

  async wait(): Promise<number[]> {
    await this.scheduler.advance(3_000)
    return [...this.fenced.keys()].toSorted((a, b) => a - b)
  }

  holdsLease(id: number): boolean {
    return this.detectors.get(id)!.lease.holds(this.scheduler.monotonicMs())
  }

  #start(nodeId: NodeId, voterIds: readonly number[], image: MetadataImage): void {
    const { scheduler } = this
    const { delayMs = 1, properties, joining = [], firewalled = [], refusedBy } = this.#layout
    const withoutAnswer = refusedBy === undefined ? 'silent' : 'refused'
    const isJoining = joining.includes(nodeId)
    const voters = new VoterDirectory(new Map(isJoining ? [] : voterIds.map((id) => [id as NodeId, at(id)])))
    if (isJoining) voters.noteReached(1 as NodeId, at(1))
    const fenceSilent = (evidence: SilenceEvidence): void => {
      const { brokerId } = evidence
      if (this.fenced.has(brokerId)) return
      this.fenced.set(brokerId, { ...evidence, atMs: scheduler.monotonicMs(), heldLease: this.holdsLease(brokerId) })
    }
    const detector = new SilentHostDetector(
      { nodeId, config: settingsOf(properties).config },
      {
        scheduler,
        clock: new ClusterClock(
          { nodeId, skewMsMax: 60_000, isShared: false },
          { clock: scheduler, log: silentLogger },
        ),
        random: seededRandom(nodeId),
        log: silentLogger,
        voters,
        probe: {
          probeHost: ({ port }) =>
            new Promise((resolve) => {
              const isSilent = this.isCut(nodeId, port) || this.isCut(port, nodeId) || firewalled.includes(port)
              scheduler.after(isSilent ? 500 : 2 * delayMs, () => resolve(isSilent ? withoutAnswer : 'up'))
            }),
        },
        peers: {
          hasStream: () => refusedBy !== 'host',
          sendLiveness: (to, message) => {
            const receiver = this.detectors.get(to)
            if (receiver === undefined) return
            const isLost = this.isCut(nodeId, to) || this.stalled.has(nodeId) || this.stalled.has(to)
            if (!isLost) scheduler.after(delayMs, () => receiver.receive(nodeId, message))
          },
        },
        quorum: { peerUnreachable: (id) => void this.suspected.add(`${nodeId}>${id}`) },
        controller: { isActive: nodeId === 1, fenceSilent },
        image: () => image,
        brokerEpoch: () => (image.brokers.has(nodeId) ? 10 : -1),
      },
    )
    this.detectors.set(nodeId, detector)
    detector.start()
  }
}

const at = (port: number) => ({ host: '', port })

test.each<[string, number, Layout]>([
  ['a voter', 3, {}],
  ['a broker of dedicated controllers', 4, { brokers: [4, 5, 6] }],
  ['a broker that learns the voters from a pong', 4, { joining: [4] }],
  ['a broker with a round trip of 100 ms', 4, { delayMs: 50 }],
  ['a broker of five voters, one of which is stopped', 4, { voters: [1, 2, 3, 5, 6], stopped: [6] }],
  ['a broker with a long session timeout and detection on', 4, { properties: longSession('on') }],
])('%s is fenced within 2 s, after its lease has expired', async (_, victim, layout) => {
  const nodes = await Nodes.running(layout)
  const failedMs = nodes.scheduler.monotonicMs()
  expect(nodes.holdsLease(victim)).toBe(true)
  expect(await nodes.unplug(victim)).toEqual([victim])
  const { atMs, heldLease, fromMs, untilMs } = nodes.fenced.get(victim)!
  expect(heldLease).toBe(false)
  expect(untilMs - fromMs).toBeGreaterThanOrEqual(1_500)
  expect(atMs - failedMs).toBeLessThan(2_000)
})

test.each<[string, Layout]>([
  ['there is only one voter', { voters: [1] }],
  ['it is too distant for the lease', { delayMs: 150 }],
  ['its address never answered a probe', { firewalled: [4] }],
  ['detection is off', { properties: { 'kavka.silent.host.detection': 'off' } }],
  ['the session timeout was raised', { properties: longSession('auto') }],
])('a silent broker is not fenced early if %s', async (_, layout) => {
  expect(await (await Nodes.running(layout)).unplug(4)).toEqual([])
})

function longSession(detection: string): Record<string, string> {
  return { 'broker.session.timeout.ms': '30000', 'kavka.silent.host.detection': detection }
}

test('all brokers of a silent host are fenced, and they count as one host', async () => {
  const nodes = await Nodes.running({ brokers: [1, 2, 3, 31, 32], hosts: { 31: 3, 32: 3 } })
  expect(await nodes.unplug(3, 31, 32)).toEqual([3, 31, 32])
})

test('no broker is fenced early when most hosts go silent', async () => {
  expect(await (await Nodes.running({ brokers: [4, 5, 6] })).unplug(4, 5)).toEqual([])
})

test('a process that stalls for 3 s is neither fenced nor suspected', async () => {
  const nodes = await Nodes.running()
  nodes.stalled.add(3).add(4)
  expect(await nodes.wait()).toEqual([])
  expect([...nodes.suspected]).toEqual([])
})

test.each<[string, number, Layout]>([
  ['by default', 3_500, {}],
  ['if its address never answered a probe', 3_500, { firewalled: [4] }],
  ['with a long session timeout and detection on', 11_666, { properties: longSession('on') }],
])('%s, a frozen broker is fenced after %d ms without a ping', async (_, silentMs, layout) => {
  const nodes = await Nodes.running(layout)
  nodes.stalled.add(4)
  await nodes.scheduler.advance(silentMs - 100)
  expect(nodes.fenced.size).toBe(0)
  await nodes.scheduler.advance(200)
  expect([...nodes.fenced.values()]).toMatchObject([{ brokerId: 4, reason: 'unresponsive', heldLease: false }])
})

test.each<[string, Layout]>([
  ['is too distant for the lease', { delayMs: 150 }],
  ['has only one voter', { voters: [1] }],
])('a frozen broker that %s is not fenced early', async (_, layout) => {
  const nodes = await Nodes.running(layout)
  nodes.stalled.add(4)
  await nodes.wait()
  expect(await nodes.wait()).toEqual([])
})

test('a joining broker does not suspect the only voter', async () => {
  const nodes = await Nodes.running({ voters: [1], joining: [4] })
  await nodes.wait()
  expect([...nodes.suspected]).toEqual([])
})

test('one cut link fences no broker and ends no lease', async () => {
  const nodes = await Nodes.running()
  nodes.isCut = (from, to) => from + to === 4 && from * to === 3
  expect(await nodes.wait()).toEqual([])
  expect([1, 2, 3, 4].map((id) => nodes.holdsLease(id))).toEqual([true, true, true, true])
})

test('voters and observers suspect a silent quorum leader', async () => {
  const nodes = await Nodes.running()
  await nodes.unplug(1)
  expect([...nodes.suspected]).toEqual(expect.arrayContaining(['2>1', '3>1', '4>1']))
})

test('an expired lease needs the current epoch and a later heartbeat', async () => {
  const nodes = await Nodes.running()
  const { lease } = nodes.detectors.get(4)!
  await nodes.unplug(4)
  for (const id of [1, 2, 3]) nodes.detectors.get(id)!.setEpoch(1 as LeaderEpoch)
  await nodes.unplug()
  expect(nodes.holdsLease(4)).toBe(false)
  const earlierMs = nodes.scheduler.monotonicMs()
  nodes.detectors.get(4)!.setEpoch(1 as LeaderEpoch)
  await nodes.wait()
  expect([lease.holds(earlierMs), nodes.holdsLease(4), lease.regained.count]).toEqual([false, true, 1])
})

test('a broker cannot be fenced early while too many voters are known to be down', async () => {
  const { lease } = (await Nodes.running()).detectors.get(3)!
  expect(lease.allowsEarlyFencing).toBe(true)
  lease.voterDown(2 as NodeId)
  expect(lease.allowsEarlyFencing).toBe(false)
})

test.each([
  ['firewall', [4]],
  ['host', []],
] as const)('if the %s refuses the probes, the silent brokers are %j', async (refusedBy, fenced) => {
  const nodes = await Nodes.running({ refusedBy })
  expect(await nodes.unplug(4)).toEqual(fenced)
})
