/**
 * The operator moves replicas between brokers and disks. Each action ends with all replicas back in the first log
 * directories of the permanent nodes, where the other nemeses and the disk check look for them.
 */
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { eventually } from '../../support/process/eventually.ts'
import { erase } from '../operator/operator.ts'
import type { Operator } from '../operator/operator.ts'
import { maybeKill, operatorAction } from './operator-action.ts'

export const rebalance = operatorAction(
  { name: 'rebalance', does: 'a broker is added, filled by a rebalance and decommissioned', reach: 'minority' },
  async (operator, stage) => {
    await operator.spareBroker.start()
    await operator.place('cluster', 'rebalance', '--detach')
    const down = await maybeKill(operator, stage)
    return {
      ...down,
      description: `rebalance onto broker ${operator.spareBroker.nodeId}${down.description}`,
      heal: async () => {
        await down.heal()
        await operator.untilPlaced()
        await removeSpareBroker(operator)
      },
    }
  },
)

export const decommission = operatorAction(
  {
    name: 'decommission',
    does: 'a broker is replaced by a new one and later takes its place again',
    reach: 'minority',
  },
  async (operator, stage) => {
    const leaving = operator.nodes[stage.random.below(operator.nodes.length)]!
    await operator.spareBroker.start()
    await operator.place('broker', 'decommission', leaving.nodeId, '--keep-controller', '--detach')
    const down = await maybeKill({ nodes: operator.nodes.filter((node) => node !== leaving) }, stage)
    return {
      ...down,
      description: `decommission of broker ${leaving.nodeId}${down.description}`,
      heal: async () => {
        await down.heal()
        await operator.untilPlaced()
        await operator.kavka('broker', 'recommission', leaving.nodeId)
        await operator.kavka(
          'cluster',
          'health',
          '--wait',
          '--min-brokers',
          operator.nodes.length + 1,
          '--timeout',
          '60s',
        )
        await removeSpareBroker(operator)
      },
    }
  },
)

export const drainDisk = operatorAction(
  { name: 'drain-disk', does: "a node's disk is drained to its second disk and back", reach: 'minority' },
  async (operator, stage) => {
    const node = operator.nodes[stage.random.below(operator.nodes.length)]!
    await operator.cordon(node, node.dataDirectory)
    await operator.place('broker', 'drain-disk', node.nodeId, node.dataDirectory, '--detach')
    const down = await maybeKill({ nodes: [node] }, stage)
    return {
      ...down,
      description: `drain of the first disk of node ${node.nodeId}${down.description}`,
      heal: async () => {
        await down.heal()
        await operator.untilPlaced()
        const left = stage.view.partitions().find(({ key }) => existsSync(join(node.dataDirectory, key)))
        if (left !== undefined) stage.topics.violations.push(`the drain completed with ${left.key} on the drained disk`)
        await operator.drain(node, node.spareDirectory)
      },
    }
  },
)

export const moveReplica = operatorAction(
  { name: 'move-replica', does: 'kafka-reassign-partitions moves a leader to another disk', reach: 'minority' },
  async (operator, stage) => {
    const { view, random } = stage
    const partition = random.below(view.partitions().length)
    const key = `${view.topic}-${partition}`
    const replicas = view.replicas(key)
    const node = operator.nodes.find(({ nodeId }) => nodeId === replicas[0])!
    const directories = replicas.map((id) => (id === node.nodeId ? node.spareDirectory : 'any'))
    const file = `${node.propertiesFile}.move.json`
    const moves = [{ topic: view.topic, partition, replicas, log_dirs: directories }]
    writeFileSync(file, JSON.stringify({ version: 1, partitions: moves }))
    await operator.cordon(node, node.dataDirectory)
    const server = ['--bootstrap-server', operator.bootstrap]
    await operator.tool('kafka-reassign-partitions', ...server, '--reassignment-json-file', file, '--execute')
    const down = await maybeKill({ nodes: [node] }, stage)
    return {
      ...down,
      description: `move of ${key} to the second disk of node ${node.nodeId}${down.description}`,
      heal: async () => {
        await down.heal()
        await eventually(() => existsSync(join(node.spareDirectory, key)), { what: `${key} has moved` })
        await operator.drain(node, node.spareDirectory)
      },
    }
  },
)

export const replaceDisk = operatorAction(
  {
    name: 'replace-disk',
    does: "the disk with a node's replicas is replaced, and the node keeps its metadata log",
    reach: 'minority',
  },
  async (operator) => {
    const node = operator.fragileNode
    await operator.drain(node, node.dataDirectory)
    await node.kill()
    erase(node.spareDirectory)
    return {
      description: `replaced second disk of node ${node.nodeId}`,
      mayEnd: [node.nodeId],
      heal: async () => {
        await node.start()
        await operator.untilHealthy()
        await operator.drain(node, node.spareDirectory)
      },
    }
  },
)

async function removeSpareBroker(operator: Operator): Promise<void> {
  const { spareBroker } = operator
  await operator.place('broker', 'decommission', spareBroker.nodeId)
  await spareBroker.terminate()
  erase(spareBroker.dataDirectory)
}
