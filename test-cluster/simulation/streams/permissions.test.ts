import { TimeWindows } from '@kavka/streams'
import { playScenario } from '../tiering/tiered-cluster.ts'
import { ScriptedApplication, TEXT } from './scripted-application.ts'
import type { Define } from './scripted-application.ts'
import { QUICK_START } from './scripted-shop.ts'

const [TOPIC, GROUP] = [2, 3]
const [READ, WRITE, CREATE, DELETE] = [3, 4, 5, 6]
const ALLOW_PREFIX = { resourcePatternType: 4, principal: 'User:ANONYMOUS', host: '*', permissionType: 3 }
const properties = {
  ...QUICK_START,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
}

const define: Define = (builder) =>
  builder
    .stream('in', TEXT)
    .groupBy(() => 'all', TEXT)
    .windowedBy(TimeWindows.of(1_000, { grace: 0 }), { emit: 'close' })
    .count({ store: 's' })
    .toStream()
    .map((_, count): [string, string] => ['k', String(count)])
    .to('out', TEXT)

test('an application without AlterConfigs restores and closes windows, and commits nothing while idle', () =>
  playScenario(new ScriptedApplication({ properties }), async (app) => {
    await app.createTopics({ in: 2, out: 1 })
    const acls = [
      ...[READ, WRITE, CREATE, DELETE].map((operation) => ({ resourceType: TOPIC, resourceName: 'app-', operation })),
      { resourceType: GROUP, resourceName: 'app', operation: READ },
    ]
    await app.admin.toAnyBroker('CreateAcls', { creations: acls.map((acl) => ({ ...acl, ...ALLOW_PREFIX })) })
    for (let run = 0; run < 2; run++) {
      const instance = await app.launch(define, undefined, { partitionIdleTimeout: 1_000 })
      await app.put('in', 'k', '')
      await app.sleep(5_000)
      const { commits } = instance.counters
      await app.sleep(5_000)
      expect(instance.counters.commits).toBe(commits)
      await instance.close()
    }
    expect(await app.valuesOf('out', 1)).toEqual(['1'])
    expect(app.log).toContain('Grant AlterConfigs')
  }))
