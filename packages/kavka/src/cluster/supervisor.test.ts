import { setImmediate as tick } from 'node:timers/promises'
import type { NodeAction } from '../node/supervisor-channel.ts'
import type { MemberExit, MemberProcess } from './member-process.ts'
import { ClusterSupervisor } from './supervisor.ts'

type Respond = Parameters<MemberProcess['onRequest']>[0]

async function twoNodes() {
  const signals: string[] = []
  const responders = new Map<number, Respond>()
  let pid = 100
  const start = (member: MemberProcess['member']): MemberProcess => {
    const { nodeId } = member.settings.config
    let exit: (how: MemberExit) => void
    return {
      member,
      logFile: '',
      logFromByte: 0,
      pid: ++pid,
      hasConsole: true,
      serving: Promise.resolve(`kavka serving http://127.0.0.1:809${nodeId}`),
      exited: new Promise((resolve) => {
        exit = resolve
      }),
      onRequest: (respond) => void responders.set(nodeId, respond),
      signal: (signal) => {
        signals.push(`${nodeId} ${signal}`)
        if (signal === 'SIGKILL' || signal === 'SIGTERM') exit({ code: null, signal })
      },
    }
  }
  const memberOf = (nodeId: number) =>
    ({
      name: `node-${nodeId}`,
      settings: { config: { nodeId }, layout: { isBroker: true, listeners: [] } },
    }) as unknown as MemberProcess['member']
  const supervisor = new ClusterSupervisor([1, 2].map(memberOf).map(start), {
    start,
    exited: () => {},
    print: () => {},
  })
  await tick()
  const ask = async (nodeId: number, action: NodeAction) => {
    const { problem } = responders.get(1)!({ id: 0, command: { nodeId, action } })
    await tick()
    return problem ?? responders.get(1)!({ id: 0, command: null }).nodes[nodeId - 1]
  }
  return { supervisor, signals, ask }
}

test('a node is killed and restarted, and the last console is kept', async () => {
  const { ask } = await twoNodes()
  expect(await ask(2, 'kill')).toMatchObject({ state: 'stopped', pid: null })
  expect(await ask(2, 'pause')).toBe('Cannot pause node 2: it is stopped')
  expect(await ask(1, 'kill')).toContain('it serves the last console')
  expect(await ask(9, 'kill')).toBe('Node 9 is not part of this cluster')
  expect(await ask(2, 'restart')).toEqual({ id: 2, state: 'running', pid: 103, consoleUrl: 'http://127.0.0.1:8092' })
})

test('a paused node is resumed so that it can shut down', async () => {
  const { supervisor, signals, ask } = await twoNodes()
  expect(await ask(2, 'pause')).toMatchObject({ state: 'paused' })
  await supervisor.stop('SIGTERM')
  expect(signals.filter((one) => one.startsWith('2'))).toEqual(['2 SIGSTOP', '2 SIGTERM', '2 SIGCONT'])
})
