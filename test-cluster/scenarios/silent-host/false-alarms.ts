/** Faults during which no broker may be fenced early. Each is shorter than the session timeout. */
import assert from 'node:assert/strict'
import { connect } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { starve } from '../../chaos/machine/cpu-hogs.ts'
import type { Broken } from '../../chaos/machine/node-network.ts'
import { PLAIN_BROKER, VOTERS } from './stage.ts'
import type { Stage } from './stage.ts'

const HOLD_MS = 4_000
/** `socket.listen.backlog.size` of the nodes, small enough to fill. */
export const BACKLOG = 16

type Fault = (stage: Stage, controller: number, follower: number) => readonly Broken[]

function pause({ cluster }: Stage, nodeId: number): Broken {
  const { pid } = cluster.node(nodeId)
  process.kill(pid, 'SIGSTOP')
  return { heal: () => void process.kill(pid, 'SIGCONT') }
}

function fillBacklog(stage: Stage, nodeId: number): Broken {
  const sockets = Array.from({ length: 2 * BACKLOG }, () => connect(stage.addressOf(nodeId)).on('error', () => {}))
  return {
    heal: () => {
      const wasFull = sockets.some(({ connecting }) => connecting)
      for (const socket of sockets) socket.destroy()
      assert(wasFull, 'the accept backlog was not full')
    },
  }
}

const faults: Readonly<Record<string, Fault>> = {
  'a stalled voter': (stage, _, follower) => [pause(stage, follower)],
  'a stalled active controller': (stage, controller) => [pause(stage, controller)],
  'all voters stalled': (stage) => VOTERS.map((id) => pause(stage, id)),
  'a stalled broker with a full accept backlog': (stage) => [
    pause(stage, PLAIN_BROKER),
    fillBacklog(stage, PLAIN_BROKER),
  ],
  'a cut link to the active controller': ({ network }, controller, follower) => [
    network.cut(controller, follower),
    network.cut(follower, controller),
  ],
  'a link that is cut in one direction': ({ network }, controller) => [network.cut(PLAIN_BROKER, controller)],
  'a stalled broker behind a cut link': (stage, controller) => [
    pause(stage, PLAIN_BROKER),
    stage.network.cut(controller, PLAIN_BROKER),
  ],
  'all voters cut off from each other': ({ network }) => VOTERS.map((id) => network.cut(id, (id % 3) + 1)),
}

async function survive(stage: Stage, name: string, fault: Fault, holdMs: number): Promise<void> {
  const controller = await stage.settle()
  const before = stage.earlyFencings.length
  const broken = fault(
    stage,
    controller,
    VOTERS.find((id) => id !== controller)!,
  )
  await sleep(holdMs)
  for (const part of broken) part.heal()
  await sleep(200)
  assert.equal(stage.earlyFencings.length, before, `a broker was fenced as silent during ${name}`)
  console.log(`No broker was fenced as silent during ${name}`)
}

export async function raiseFalseAlarms(stage: Stage): Promise<void> {
  for (const [name, fault] of Object.entries(faults)) await survive(stage, name, fault, HOLD_MS)
}

export async function starveNodes(stage: Stage): Promise<void> {
  const pids = stage.cluster.nodes.map(({ pid }) => pid)
  await survive(stage, 'CPU starvation of all nodes', () => [starve(pids)], 3 * HOLD_MS)
}
