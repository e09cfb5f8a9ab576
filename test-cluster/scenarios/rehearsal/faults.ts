import { once } from 'node:events'
import { readFileSync, statfsSync } from 'node:fs'
import { connect } from 'node:tls'
import { stutter } from '../../chaos/machine/stutter.ts'
import { losePower, powerOn } from '../../chaos/nemeses/disks.ts'
import { eventually } from '../../support/process/eventually.ts'
import { CLIENT_PORT } from './host.ts'
import type { Host } from './host.ts'
import type { Site } from './site.ts'

export interface Fault {
  readonly name: string
  /** A fault that ends a process never strikes node 1, so that a leak in that process has the whole run to show. */
  readonly target: 'restarted-node' | 'any-node' | 'cluster'
  /** The alert that fires if the fault lasts for `afterMs`. Planned work raises none. */
  readonly raises?: { readonly alert: string; readonly afterMs: number; readonly besides: readonly string[] }
  /** Resolves with the remedy. */
  strike(site: Site, victim: Host): Promise<() => unknown>
}

/** The `for` period of the rule, plus time to detect the fault, to scrape and to evaluate. */
const afterMinutes = (minutes: number): number => (minutes + 1) * 60_000
const BROKER_DOWN = { alert: 'KafkaBrokerDown', afterMs: afterMinutes(1), besides: ['KafkaNodeNotScraped'] }
const REFILL_INTERVAL_MS = 200
const REFILL_BYTES = 2 ** 20

export const faults: readonly Fault[] = [
  {
    name: 'kill',
    target: 'restarted-node',
    raises: BROKER_DOWN,
    strike: (_site, victim) => victim.kill().then(() => () => victim.start()),
  },
  {
    name: 'freeze',
    target: 'any-node',
    raises: BROKER_DOWN,
    strike: (_site, victim) => victim.pause().then(() => () => victim.resume()),
  },
  {
    name: 'power-cut',
    target: 'restarted-node',
    raises: BROKER_DOWN,
    strike: (_site, victim) => losePower([victim]).then(() => () => powerOn([victim])),
  },
  {
    name: 'stutter',
    target: 'any-node',
    raises: { alert: 'KafkaBrokerDegraded', afterMs: afterMinutes(3), besides: [] },
    strike: (_site, victim) => Promise.resolve(stutter(victim.process.pid, 400, 1_000)),
  },
  { name: 'certificate-rotation', target: 'cluster', strike: renewCertificates },
  {
    name: 'full-disk',
    target: 'any-node',
    raises: { alert: 'KafkaLogDirectoryFull', afterMs: afterMinutes(1), besides: ['KafkaDiskFillsUp'] },
    strike: (_site, victim) => Promise.resolve(keepDiskFull(victim)),
  },
  {
    name: 'replaced-disk',
    target: 'restarted-node',
    raises: BROKER_DOWN,
    async strike(_site, victim) {
      await losePower([victim])
      return () => {
        victim.disk.replace()
        return victim.start()
      }
    },
  },
  { name: 'rebalance', target: 'cluster', strike: addBroker },
]

/** Like a runaway log file, the fault also takes the space that retention frees. */
function keepDiskFull({ disk }: Host): () => void {
  disk.fill()
  const timer = setInterval(() => {
    const { bavail, bsize } = statfsSync(disk.directory)
    if (bavail * bsize > REFILL_BYTES) disk.fill()
  }, REFILL_INTERVAL_MS)
  return () => {
    clearInterval(timer)
    disk.drain()
  }
}

async function renewCertificates(site: Site): Promise<() => unknown> {
  const serialNumbers = (): Promise<string[]> => Promise.all(site.nodes.map((node) => serialNumberOf(site, node)))
  const old = await serialNumbers()
  await site.secure()
  const isRenewed = async (): Promise<boolean> => (await serialNumbers()).every((serial) => !old.includes(serial))
  return () => eventually(isRenewed, { what: 'every node presents a new certificate', everyMs: 1_000 })
}

async function serialNumberOf({ caFile }: Site, { address }: Host): Promise<string> {
  const socket = connect({ host: address, port: CLIENT_PORT, ca: readFileSync(caFile) })
  await once(socket, 'secureConnect')
  const { serialNumber } = socket.getPeerCertificate()
  socket.end()
  return serialNumber
}

/** Three brokers with three replicas have nothing to move, so a fourth broker joins and is then decommissioned. */
async function addBroker(site: Site): Promise<() => unknown> {
  const { spare } = site
  await spare.start()
  site.scrape(site.hosts)
  await site.kavka('cluster rebalance --yes')
  return async () => {
    await site.kavka(`broker decommission ${spare.nodeId} --yes`)
    site.scrape(site.nodes)
    await spare.terminate()
    spare.disk.replace()
  }
}
