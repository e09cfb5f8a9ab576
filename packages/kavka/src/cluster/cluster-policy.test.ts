import { VirtualScheduler } from '@kavka/testkit'
import type { ChildEvents } from '../supervisor/child.ts'
import type { ControlResponse, NodeAction } from '../supervisor/messages.ts'
import type { ClusterMember } from './cluster-directory.ts'
import { ClusterPolicy } from './cluster-policy.ts'

function twoNodes() {
  const scheduler = new VirtualScheduler()
  const signals: string[] = []
  const children = new Map<number, ChildEvents>()
  const exits: string[] = []
  let response: ControlResponse
  let pid = 100
  const members = [1, 2].map(
    (nodeId) => ({ name: `node-${nodeId}`, settings: { config: { nodeId } } }) as ClusterMember,
  )
  const { supervisor } = new ClusterPolicy(members, {
    scheduler,
    spawn: ({ settings: { config } }, events) => {
      children.set(config.nodeId, events)
      return {
        pid: ++pid,
        send: (message) => void (response = message as ControlResponse),
        signal: (signal) => {
          signals.push(`${config.nodeId} ${signal}`)
          if (signal === 'SIGKILL' || signal === 'SIGTERM') scheduler.soon(() => events.exit({ code: null, signal }))
        },
      }
    },
    started: () => {},
    exited: ({ name }, _exit, consoleUrl) => void exits.push(`${name} ${consoleUrl}`),
    print: () => {},
  })
  for (const [nodeId, child] of children) {
    const url = `http://127.0.0.1:809${nodeId}`
    child.message({ kind: 'serving', clusterId: '', text: '', clientAddress: null, httpUrl: url, consoleUrl: url })
  }
  const ask = async (nodeId: number, action: NodeAction) => {
    children.get(1)!.message({ kind: 'control', id: 0, command: { nodeId, action } })
    const { problem } = response
    await scheduler.advance(101)
    children.get(1)!.message({ kind: 'control', id: 1, command: null })
    return problem ?? response.nodes[nodeId - 1]
  }
  const crash = (nodeId: number) => children.get(nodeId)!.exit({ code: null, signal: 'SIGKILL' })
  return { scheduler, supervisor, signals, exits, ask, crash }
}

test('a node is killed and restarted, and the last console is kept', async () => {
  const { ask } = twoNodes()
  expect(await ask(2, 'kill')).toMatchObject({ state: 'stopped', pid: null })
  expect(await ask(2, 'pause')).toBe('Cannot pause node 2: it is stopped')
  expect(await ask(1, 'kill')).toContain('it serves the last console')
  expect(await ask(9, 'kill')).toBe('Node 9 is not part of this cluster')
  expect(await ask(2, 'restart')).toEqual({ id: 2, state: 'running', pid: 103, consoleUrl: 'http://127.0.0.1:8092' })
  expect(await ask(1, 'restart')).toMatchObject({ state: 'running', pid: 104 })
})

test('a paused node is resumed so that it can shut down', async () => {
  const { scheduler, supervisor, signals, ask } = twoNodes()
  expect(await ask(2, 'pause')).toMatchObject({ state: 'paused' })
  supervisor.stop()
  await scheduler.advance(1)
  await supervisor.finished
  expect(signals.filter((one) => one.startsWith('2'))).toEqual(['2 SIGSTOP', '2 SIGTERM', '2 SIGCONT'])
})

test('the exit of a node names the console of a running node, and none after the last exit', () => {
  const { exits, crash } = twoNodes()
  crash(1)
  crash(2)
  expect(exits).toEqual(['node-1 http://127.0.0.1:8092', 'node-2 null'])
})

test('the exit of a node does not name the console of a paused node', async () => {
  const { exits, ask, crash } = twoNodes()
  await ask(2, 'pause')
  crash(1)
  expect(exits).toEqual(['node-1 null'])
})
