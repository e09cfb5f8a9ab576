import { readdirSync, readFileSync, statfsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findIoController } from '../../bench/compare/disk/io-controller.ts'
import type { Throttle } from '../../bench/compare/disk/io-controller.ts'
import { CLOUD_VOLUME } from '../../bench/compare/disk/limited-disk.ts'
import { usageOf } from '../../bench/process-usage.ts'
import { ManagedNode } from '../../chaos/cluster/managed-node.ts'
import { run } from '../../chaos/machine/commands.ts'
import { LoopDisk } from '../../chaos/machine/loop-disk.ts'
import type { NodeNetwork } from '../../chaos/machine/node-network.ts'
import { NodeProcess } from '../../support/process/node-process.ts'

export const VOTER_IDS = [1, 2, 3]
export const CLIENT_PORT = 9092
export const HTTP_PORT = 8092
const CONTROLLER_PORT = 9093
const DISK_MEGABYTES = 2048
/** The manual of the previous release has these settings. The current release needs none of them. */
const REPLICATION_SETTINGS = {
  'default.replication.factor': 3,
  'min.insync.replicas': 2,
  'offsets.topic.replication.factor': 3,
  'transaction.state.log.replication.factor': 3,
  'transaction.state.log.min.isr': 2,
}

export interface HostOptions {
  readonly nodeId: number
  readonly network: NodeNetwork
  readonly directory: string
  readonly logDirectory: string
  readonly bucket: Readonly<Record<string, string>>
}

/** A node with its own network namespace, and a disk with the size and speed limits of a small cloud volume. */
export class Host extends ManagedNode {
  declare readonly disk: LoopDisk
  readonly address: string
  #throttle: Throttle | null = null

  constructor(options: HostOptions) {
    const { nodeId, network, directory, logDirectory } = options
    const dataDirectory = join(directory, `data-${nodeId}`)
    const process = new NodeProcess({
      nodeId,
      propertiesFile: join(directory, 'nodes', `node-${nodeId}.properties`),
      logFile: join(logDirectory, `node-${nodeId}.log`),
      wrapper: network.wrapper(nodeId),
      environment: { XDG_STATE_HOME: join(directory, `state-${nodeId}`) },
    })
    writeFileSync(process.propertiesFile, productionSettings(options, dataDirectory))
    const disk = LoopDisk.create(dataDirectory, `${dataDirectory}.img`, DISK_MEGABYTES)
    super({ process, dataDirectory, disk, clock: null, ports: [CLIENT_PORT, CONTROLLER_PORT] })
    this.address = network.host(nodeId)
  }

  /** A remounted or replaced disk can be on another loop device, so each start limits the current one. */
  override async start(): Promise<void> {
    const controller = findIoController()
    if (controller === null) throw new Error('The host has no cgroup I/O controller (blkio, or io with memory)')
    this.#throttle?.remove()
    this.#throttle = controller.throttle(run('mountpoint', '--fs-devno', this.dataDirectory).trim(), CLOUD_VOLUME)
    await super.start()
    this.#throttle.addProcess(this.process.pid)
  }

  /** Takes effect at the next start. */
  useDefaultReplication(): void {
    const { propertiesFile } = this.process
    const lines = readFileSync(propertiesFile, 'utf8').split('\n')
    writeFileSync(
      propertiesFile,
      lines.filter((line) => !Object.hasOwn(REPLICATION_SETTINGS, line.split('=')[0]!)).join('\n'),
    )
  }

  usage(): Readonly<Record<string, number>> {
    const { blocks, bfree, bsize } = statfsSync(this.dataDirectory)
    return {
      'memory (MB)': usageOf(this.process.pid).rssMegabytes,
      descriptors: readdirSync(`/proc/${this.process.pid}/fd`).length,
      'disk (MB)': ((blocks - bfree) * bsize) / 1e6,
    }
  }

  async dispose(): Promise<void> {
    await this.kill()
    this.#throttle?.remove()
    this.disk.remove()
  }
}

/** The file of docs/start/three-machines.md, with a bucket. A node that is not a voter is only a broker. */
function productionSettings({ nodeId, network, bucket }: HostOptions, dataDirectory: string): string {
  const isVoter = VOTER_IDS.includes(nodeId)
  const settings = {
    'node.id': nodeId,
    'advertised.listeners': `PLAINTEXT://${network.host(nodeId)}:${CLIENT_PORT}`,
    'process.roles': isVoter ? 'broker,controller' : 'broker',
    'controller.quorum.voters': VOTER_IDS.map((id) => `${id}@${network.host(id)}:${CONTROLLER_PORT}`).join(','),
    listeners: `PLAINTEXT://:${CLIENT_PORT}${isVoter ? `,CONTROLLER://:${CONTROLLER_PORT}` : ''}`,
    'controller.listener.names': 'CONTROLLER',
    'log.dirs': dataDirectory,
    ...REPLICATION_SETTINGS,
    'num.partitions': 6,
    ...bucket,
  }
  return Object.entries(settings)
    .map(([key, value]) => `${key}=${value}\n`)
    .join('')
}
