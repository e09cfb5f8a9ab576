import { loadBrokerConfig } from '@kavka/kernel'
import type { LoadedNodeSettings } from '../node/node-settings.ts'
import { securedLines } from './secured-lines.ts'

const secrets = {
  clusterSecret: 'the secret of the nodes',
  alternateSecret: null,
  administrator: { name: 'admin', password: 'x' },
}

function linesFor(settings: Readonly<Record<string, string>>): readonly (string | null | undefined)[] {
  const loaded = loadBrokerConfig(
    new Map(Object.entries({ 'node.id': '1', 'log.dirs': '/x', 'controller.quorum.voters': '1@a:1', ...settings })),
  )
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error))
  const layout = {
    listeners: [],
    controllerListener: 'CONTROLLER',
    interBrokerListener: 'PLAINTEXT',
  } as unknown as LoadedNodeSettings['layout']
  const lines = securedLines(
    { layout, config: loaded.value.config },
    secrets,
    { node: 'n', authority: 'a' },
    { listeners: 'enforced', acls: 'enforced' },
  )
  return [lines.get('sasl.enabled.mechanisms'), lines.get('super.users')]
}

test('keeps SASL mechanisms and super users when certificates are renewed', () => {
  const added = { 'sasl.enabled.mechanisms': 'SCRAM-SHA-512,OAUTHBEARER', 'super.users': 'User:admin;User:ops' }
  expect(linesFor({ ...added, 'kavka.cluster.secret': secrets.clusterSecret })).toEqual([
    'SCRAM-SHA-512,SCRAM-SHA-256,OAUTHBEARER',
    'User:admin;User:ops',
  ])
})

test('replaces the SASL mechanisms of a file that was not secured before', () => {
  expect(linesFor({ 'sasl.enabled.mechanisms': 'PLAIN' })).toEqual(['SCRAM-SHA-512,SCRAM-SHA-256', 'User:admin'])
})
