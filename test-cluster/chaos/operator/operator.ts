/** Works on a managed cluster with the product's commands, as an operator does. */
import { existsSync, readdirSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { QuorumDescription } from '@kavka/client'
import { assertPresent } from '@kavka/kernel'
import { runCommand } from '../../support/apache-kafka/kafka-tools.ts'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import type { ChaosCluster, OperatedNode } from '../cluster/chaos-cluster.ts'

export const METADATA_DIRECTORY = '__cluster_metadata-0'
/** The limit for a placement operation or a recovery. */
const TIMEOUT = ['--timeout', '100s']

export class Operator {
  readonly nodes: readonly OperatedNode[]
  readonly spareBroker: OperatedNode
  readonly bootstrap: string

  constructor({ operated, bootstrap }: ChaosCluster) {
    const parts = assertPresent(operated, "the cluster was started for the operator's actions")
    this.nodes = parts.nodes
    this.spareBroker = parts.spareBroker
    this.bootstrap = bootstrap
  }

  /** The only node whose records are corrupted or erased, so that intact replicas always remain. */
  get fragileNode(): OperatedNode {
    return this.nodes.at(-1)!
  }

  /** Runs a `kavka` command against the cluster and returns its output. Throws if the command fails. */
  kavka(...args: readonly (string | number)[]): Promise<string> {
    return this.offline(...args, '--brokers', this.bootstrap)
  }

  /** Runs a `kavka` command that needs no cluster. */
  offline(...args: readonly (string | number)[]): Promise<string> {
    return run(kavkaCommand, args)
  }

  /** Runs one of Kavka's `kafka-*` tools. */
  tool(name: string, ...args: readonly (string | number)[]): Promise<string> {
    return run(join(dirname(kavkaCommand), 'kafka', `${name}.cjs`), args)
  }

  /** Starts a placement operation and waits for it. */
  place(...args: readonly (string | number)[]): Promise<string> {
    return this.kavka(...args, '--yes', ...TIMEOUT)
  }

  async untilPlaced(): Promise<void> {
    await this.kavka('cluster', 'rebalance', '--status', '--wait', ...TIMEOUT)
  }

  /** Waits until every node is a voter and no partition of any topic is under-replicated. */
  async untilHealthy(): Promise<void> {
    await eventually(
      async () => {
        const { voters } = JSON.parse(await this.kavka('quorum', 'describe', '--json')) as QuorumDescription
        return voters.filter(({ lag }) => lag !== null).length === this.nodes.length
      },
      { what: 'every node is a running voter', withinMs: 60_000, everyMs: 200 },
    )
    await this.kavka('cluster', 'health', '--wait', '--min-brokers', this.nodes.length, ...TIMEOUT)
  }

  /** Makes `directory` the only cordoned log directory of the node. */
  async cordon({ nodeId }: OperatedNode, directory: string): Promise<void> {
    await this.kavka('config', 'set', 'broker', nodeId, `cordoned.log.dirs=${directory}`)
  }

  /** Moves all replicas of the node to its other log directory. */
  async drain(node: OperatedNode, directory: string): Promise<void> {
    await this.cordon(node, directory)
    await this.place('broker', 'drain-disk', node.nodeId, directory)
  }
}

/** Empties the directories of a stopped node. They stay, because they may be mount points. */
export function erase(...directories: readonly string[]): void {
  for (const directory of directories.filter((one) => existsSync(one)))
    for (const name of readdirSync(directory)) rmSync(join(directory, name), { recursive: true })
}

async function run(command: string, args: readonly (string | number)[]): Promise<string> {
  const { exitCode, stdout, stderr } = await runCommand(process.execPath, [command, ...args.map(String)])
  if (exitCode === 0) return stdout
  throw new Error(`\`${args.join(' ')}\` ended with exit code ${exitCode}: ${stderr.slice(-400)}${stdout.slice(-400)}`)
}
