/** Scripted scenarios of the SCRAM users that a link copies, on the virtual clock. */
import { createAcls, deleteAcls } from '@kavka/client'
import { exportedUser } from '@kavka/controller'
import { remoteAddressOf } from '../../world/sockets.ts'
import { SYNC_MS, UNPRIVILEGED, withLinkedOrders, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const MECHANISM = 2

/** Null deletes the user. */
async function setPassword({ kafka, client }: LinkedCluster, name: string, password: string | null): Promise<void> {
  const user = { name, mechanism: MECHANISM }
  const salt = Buffer.from(client.random.bytes(16))
  const { results } = await kafka.toController(
    'AlterUserScramCredentials',
    password === null
      ? { deletions: [user] }
      : {
          upsertions: [
            { ...user, iterations: 4_096, salt, saltedPassword: Buffer.concat([salt, Buffer.from(password)]) },
          ],
        },
  )
  expect(results).toMatchObject([{ errorCode: 0 }])
}

const userIn = ({ hosts }: LinkedCluster, name: string) => exportedUser(hosts.image.scram, name)
const namesIn = ({ hosts }: LinkedCluster): string[] => [...hosts.image.scram.keys()].toSorted()

async function differences(cluster: LinkedCluster): Promise<string[]> {
  await cluster.sleep(SYNC_MS)
  const findings = (await cluster.linkStatus()).sync?.findings ?? []
  return findings.flatMap(({ code, message }) => (code === 'users-differ' ? message : []))
}

test('a standby follows new, changed and deleted users, and names its own ones', () =>
  withTwoClusters({ target: { properties: { 'super.users': 'User:root' } } }, async (source, target) => {
    for (const name of ['admin', 'leaver', 'own', 'root', 'shop']) await setPassword(source, name, 'first')
    for (const name of ['admin', 'local']) await setPassword(target, name, 'local')
    await source.fill('orders', 1)
    await target.follow(source, 'orders')
    expect(userIn(target, 'shop')).toEqual(userIn(source, 'shop'))
    await setPassword(target, 'own', 'changed here')
    const kept = ['admin', 'own'].map((name) => userIn(target, name))
    for (const name of ['new', 'own', 'shop']) await setPassword(source, name, 'second')
    for (const name of ['admin', 'leaver']) await setPassword(source, name, null)
    await target.restart('kill')
    expect(await differences(target)).toEqual([
      expect.stringContaining('another password than in the source: own.'),
      expect.stringContaining('can log in here: admin.'),
    ])
    expect(namesIn(target)).toEqual(['admin', 'local', 'new', 'own', 'shop'])
    expect(['admin', 'own'].map((name) => userIn(target, name))).toEqual(kept)
    expect(userIn(target, 'shop')).toEqual(userIn(source, 'shop'))
  }))

test('without Alter on the source, a standby names the users, and copies them after the grant', () =>
  withTwoClusters({ source: UNPRIVILEGED, target: UNPRIVILEGED }, async (source, target) => {
    for (const cluster of [source, target]) await setPassword(cluster, 'shop', 'first')
    await setPassword(source, 'billing', 'first')
    const acl = { host: '*', resourceType: 'CLUSTER', resourceName: 'kafka-cluster', patternType: 'LITERAL' } as const
    const anyone = { ...acl, principal: 'User:*', operation: 'ALL', permission: 'ALLOW' } as const
    const denial = { ...anyone, host: `10.0.0.${remoteAddressOf(1)}`, operation: 'ALTER', permission: 'DENY' } as const
    await createAcls(source.kafka, [anyone, denial])
    await target.link('create', { from: source })
    expect(await differences(target)).toEqual([expect.stringMatching(/another password.*: shop\..*lacks Alter/)])
    expect((await target.linkStatus()).sync?.missingUsers).toEqual(['billing'])
    await setPassword(source, 'shop', null)
    expect(await differences(target)).toEqual([expect.stringContaining('can log in here: shop.')])
    await deleteAcls(source.kafka, [denial])
    await target.sleep(SYNC_MS)
    expect(namesIn(target)).toEqual(['billing', 'shop'])
  }))

test('a reversed link follows the shared users, and their changes between the failover and the reversal', () =>
  withLinkedOrders(1, async (original, standby) => {
    for (const name of ['leaked', 'leaver', 'shop']) await setPassword(original, name, 'first')
    await standby.sleep(SYNC_MS)
    await standby.link('failover')
    await setPassword(original, 'local', 'first')
    await setPassword(standby, 'leaked', 'second')
    await setPassword(standby, 'leaver', null)
    await standby.sleep(SYNC_MS)
    await original.link('reverse', { from: standby })
    await original.sleep(SYNC_MS)
    expect(namesIn(original)).toEqual(['leaked', 'local', 'shop'])
    await setPassword(standby, 'shop', 'second')
    expect(await differences(original)).toEqual([expect.stringContaining('can log in here: local.')])
    for (const name of ['leaked', 'shop']) expect(userIn(original, name)).toEqual(userIn(standby, name))
  }))
