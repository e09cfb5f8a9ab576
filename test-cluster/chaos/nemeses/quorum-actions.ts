/** The operator recovers the quorum, formats a node again, or restores an older metadata backup. */
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startAll } from '@kavka/chaos'
import { eventually } from '../../support/process/eventually.ts'
import type { OperatedNode } from '../cluster/chaos-cluster.ts'
import { erase, METADATA_DIRECTORY } from '../operator/operator.ts'
import type { Operator } from '../operator/operator.ts'
import type { Stage } from './nemesis.ts'
import { operatorAction } from './operator-action.ts'

const SECOND_LOG = 'has created a metadata log of its own'

export const recoverQuorum = operatorAction(
  {
    name: 'quorum-recover',
    does: 'all controllers but one lose their metadata logs, one also its records, and `kavka quorum recover` follows',
    reach: 'majority',
  },
  async (operator) => {
    const { nodes } = operator
    await killAll(nodes)
    const survivor = await mostRecent(operator)
    const lost = nodes.filter((node) => node !== survivor)
    for (const node of lost) rmSync(metadataOf(node), { recursive: true })
    const emptied = lost.at(-1)!
    erase(emptied.dataDirectory, emptied.spareDirectory)
    return {
      description: `quorum recovery on node ${survivor.nodeId}, with empty disks on node ${emptied.nodeId}`,
      mayEnd: nodes.map(({ nodeId }) => nodeId),
      heal: async () => {
        await operator.offline('quorum', 'recover', survivor.propertiesFile, '--execute')
        await survivor.start()
        await startAll(lost)
      },
    }
  },
)

export const formatAgain = operatorAction(
  {
    name: 'format-again',
    does: 'after a crash of all nodes, one has empty disks, is formatted with --standalone and starts first',
    reach: 'majority',
  },
  async (operator, { topics }) => {
    const { nodes, fragileNode: node } = operator
    const clusterId = /^cluster.id=(.*)$/m.exec(readFileSync(join(node.dataDirectory, 'meta.properties'), 'utf8'))![1]!
    await killAll(nodes)
    erase(node.dataDirectory, node.spareDirectory)
    // The tool rejects --standalone together with a voter list.
    const file = `${node.propertiesFile}.standalone`
    const properties = readFileSync(node.propertiesFile, 'utf8')
    const withServers = (_: string, list: string): string =>
      `controller.quorum.bootstrap.servers=${list.replaceAll(/\d+@/g, '')}`
    writeFileSync(file, properties.replace(/^controller.quorum.voters=(.*)$/m, withServers))
    await operator.tool('kafka-storage', 'format', '-c', file, '-t', clusterId, '--standalone')
    const logLength = node.log().length
    // Until it meets the others, the node serves an empty cluster. The workload's checkers assume a single cluster, so
    // the node listens for clients on another port meanwhile.
    writeFileSync(node.propertiesFile, properties.replace(`:${node.ports[0]},`, ':0,'))
    await node.start().finally(() => writeFileSync(node.propertiesFile, properties))
    return {
      description: `second format of node ${node.nodeId}`,
      mayEnd: nodes.map(({ nodeId }) => nodeId),
      heal: async () => {
        await startAll(nodes.filter((other) => other !== node))
        await eventually(() => !node.isRunning && node.log().includes(SECOND_LOG, logLength), {
          what: `node ${node.nodeId} stops and explains how to rejoin`,
        }).catch((error: unknown) => topics.violations.push(String(error)))
        await node.kill()
        erase(node.dataDirectory, node.spareDirectory)
        await node.start()
      },
    }
  },
)

export const olderMetadata = operatorAction(
  {
    name: 'older-metadata',
    does: 'the metadata logs are replaced by a backup that lacks the restore of one topic and the creation of another',
    reach: 'majority',
  },
  async (operator, stage) => {
    const { nodes } = operator
    const { topics } = stage
    const restored = await topics.create()
    await operator.kavka('topic', 'delete', restored.name, '--yes')
    const leadership = leadershipOf(stage)
    backUp(nodes)
    await operator.kavka('topic', 'restore', restored.name)
    await topics.write(restored)
    const created = await topics.create()
    await killAll(nodes)
    // The checkers of the main topic require that its leader epochs never go back. After an election, only one node
    // therefore gets the backup, and it catches up with the others.
    const isForAll = leadership === leadershipOf(stage)
    for (const node of isForAll ? nodes : [operator.fragileNode]) {
      rmSync(metadataOf(node), { recursive: true })
      cpSync(backupOf(node), metadataOf(node), { recursive: true })
    }
    for (const node of nodes) rmSync(backupOf(node), { recursive: true })
    return {
      description: `older metadata on ${isForAll ? 'all nodes' : `node ${operator.fragileNode.nodeId}`}`,
      mayEnd: nodes.map(({ nodeId }) => nodeId),
      heal: async () => {
        await startAll(nodes)
        await operator.untilHealthy()
        if (!isForAll) return
        for (const topic of [restored, created]) topics.verifyKept(topic)
        await topics.verify(await topics.create(created.name))
      },
    }
  },
)

function metadataOf({ dataDirectory }: OperatedNode): string {
  return join(dataDirectory, METADATA_DIRECTORY)
}

function backupOf({ propertiesFile }: OperatedNode): string {
  return `${propertiesFile}.backup`
}

/** Copies the metadata logs at one instant, like a disk snapshot. */
function backUp(nodes: readonly OperatedNode[]): void {
  for (const { pid } of nodes) process.kill(pid!, 'SIGSTOP')
  try {
    for (const node of nodes) cpSync(metadataOf(node), backupOf(node), { recursive: true })
  } finally {
    for (const { pid } of nodes) process.kill(pid!, 'SIGCONT')
  }
}

function leadershipOf({ view }: Stage): string {
  return JSON.stringify([view.controller, view.partitions()])
}

/** Pauses the nodes first, so that none of them reacts to the end of another. */
async function killAll(nodes: readonly OperatedNode[]): Promise<void> {
  for (const { pid } of nodes) process.kill(pid!, 'SIGSTOP')
  await Promise.all(nodes.map((node) => node.kill()))
}

/** The node whose metadata log has the highest epoch and then the highest offset. */
async function mostRecent(operator: Operator): Promise<OperatedNode> {
  const logs = await Promise.all(
    operator.nodes.map(async (node) => {
      const text = await operator.offline('quorum', 'recover', node.propertiesFile)
      const [, epoch, offset] = /epoch (\d+), offset (\d+)/.exec(text)!
      return { node, epoch: Number(epoch), offset: Number(offset) }
    }),
  )
  return logs.toSorted((a, b) => b.epoch - a.epoch || b.offset - a.offset)[0]!.node
}
