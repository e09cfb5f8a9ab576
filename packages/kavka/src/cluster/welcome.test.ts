import { settingsOf } from '../node/node-settings.ts'
import { welcome } from './welcome.ts'
import type { StartedMember } from './welcome.ts'

function started(
  id: number,
  voters: string,
  clientAddress: string,
  httpUrl: string,
  data = `absent/node-${id}`,
): StartedMember {
  const properties = new Map([
    ['node.id', String(id)],
    ['controller.quorum.voters', voters],
    ['listeners', `PLAINTEXT://:${9091 + id},CONTROLLER://:${9191 + id}`],
    ['log.dirs', data],
  ])
  const member = { name: `node-${id}`, file: `conf/node-${id}.properties`, settings: settingsOf(properties) }
  return { member, clientAddress, httpUrl }
}

const BOTH = '1@a:9192,2@a:9193'
const first = started(1, BOTH, 'a.example:19092', 'http://a:8092')

test('prints the reported addresses and a kill command that reads the lock file', () => {
  const second = started(2, BOTH, 'a.example:19093', 'http://a:41234', '/my data/2')
  const text = welcome([first, second], { nodeCount: 3, startedInMs: 99.6 })
  expect(text).toContain('2 of 3 nodes, ready in 100 ms')
  expect(text).toContain('Connect any Kafka client to a.example:19092,a.example:19093')
  expect(text).toContain('node-2   clients a.example:19093   metrics http://a:41234/metrics   data /my data/2')
  expect(text).toContain("kill -9 $(cut -d ' ' -f 1 '/my data/2/.lock')")
  expect(text).not.toContain('clusters')
})

test('warns if the nodes belong to different clusters', () => {
  const unrelated = started(2, '2@a:9193', 'a:9093', 'http://a:8093')
  expect(welcome([first, unrelated], { nodeCount: 2, startedInMs: 1 })).toContain('form 2 separate clusters')
})
