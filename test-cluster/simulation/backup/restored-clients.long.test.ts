/** Scripted scenarios of what clients see before and after a restore. */
import { listedOffsetsAt, resolvePosition } from '@kavka/client'
import { brokerReport } from '@kavka/operations'
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { ask } from '../clients/ask.ts'
import { Position, range, TIERED } from '../tiering/tiered-cluster.ts'
import { withBackedUpCluster } from './backed-up-cluster.ts'
import { healthOf } from './health-of.ts'

const ORDERS = { topic: 'orders', partition: 0 }
const METADATA = { topics: [{ name: 'orders' }], allowAutoTopicCreation: false }

test.each([
  ['an unknown topic', {}, { topics: [{ errorCode: ErrorCode.LEADER_NOT_AVAILABLE }] }],
  ['a missing ACL', { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' }, null],
])('a cluster that waits for its restore returns no fatal error for %s', (_, properties, expected) =>
  withBackedUpCluster({ properties: { ...properties, 'kavka.restore.required': 'true' } }, async ({ client }) => {
    const request = { apiKey: ApiKey.Metadata, apiVersion: 12, body: METADATA }
    expect({ response: await ask(client, 1 as NodeId, request, 5_000) }).toMatchObject({ response: expected })
  }),
)

test('the health of a cluster that waits for its restore says so, even if it makes no backups itself', () =>
  withBackedUpCluster(
    { properties: { 'kavka.restore.required': 'true', 'kavka.backup.enable': 'false' } },
    async (cluster) => expect(await healthOf(cluster)).toContain('restore-required'),
  ))

test.each([
  ['local', {}],
  ['tiered', TIERED],
])('retention spares the %s records of a restored topic for one more retention.ms', (_, settings) =>
  withBackedUpCluster({}, async (old) => {
    await old.fill('orders', 4, settings)
    await old.configure('orders', { 'retention.ms': '20000' })
    await old.createPoint()
    old.hosts.crashAll('power')
    await old.sleep(25_000)
    const cluster = await old.successor()
    await cluster.restore({ offsetGap: 0 })
    await cluster.sleep(5_000)
    cluster.hosts.crashAll('kill')
    await cluster.heal()
    await cluster.sleep(5_000)
    expect(await cluster.consume('orders')).toEqual(range(0, 4))
    await cluster.until(async () => (await cluster.offsetAt('orders', Position.earliest)) === 4)
  }),
)

test('lag and relative positions omit the offset gaps of two restores, which announce a lower replication factor', () =>
  withBackedUpCluster({ nodeCount: 2 }, async (first) => {
    await first.fill('orders', 3, {}, [1, 2])
    await first.createPoint()
    first.hosts.crashAll('power')
    const second = await first.successor()
    expect(await second.succeed('RestoreBackup', 0, second.restorer.newRequest({}))).toMatchObject({
      topics: [{ replicas: 1, backupReplicas: 2 }],
    })
    await second.untilRestored()
    await second.produce('orders', 2)
    const { backupId } = await second.createPoint()
    second.hosts.crashAll('power')
    const third = await second.successor()
    await third.restore({ backupId })
    await third.succeed('FindCoordinator', 3, { key: 'group', keyType: 0 })
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 1 }] }]
    await third.succeed('OffsetCommit', 8, { groupId: 'group', topics })
    const { group, position } = await third.commands
      .withClient('lag', async (client) => ({
        group: await brokerReport(client, 1, 'group', 'group'),
        position: await resolvePosition([ORDERS], { kind: 'last', value: 3 }, (time) =>
          listedOffsetsAt(client, [ORDERS], time, { withGaps: true }),
        ),
      }))
      .then((found) => found!)
    expect([group?.lag, position]).toMatchObject([4, [{ offset: 2, remaining: 3 }]])
  }))
