/** Scripted scenarios of a link's address and credentials, on the virtual clock. */
import type { NodeId } from '@kavka/protocol'
import { propertiesFor } from '../cluster-pair.ts'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const [OLD, NEW] = ['the-old-cluster-secret', 'the-new-cluster-secret']
const LOGIN = { name: 'sasl.jaas.config', value: Buffer.from('Module required password="hunter2";') }

async function stopAndSetSecrets({ cluster, hosts }: LinkedCluster, secret: string, alternate: string | null = null) {
  const machine = cluster.machine(1 as NodeId)
  const config = { ...machine.settings!.config, kavkaClusterSecret: secret, kavkaClusterAlternateSecret: alternate }
  await hosts.stop(1 as NodeId, 'clean')
  machine.settings = { ...machine.settings!, config }
}

function storedLinks({ hosts }: LinkedCluster): string {
  return JSON.stringify([...hosts.image.links.byId.values()])
}

test('a link outlives its bootstrap broker, also across a restart', () =>
  withTwoClusters({ source: { nodeCount: 2 } }, async (source, target) => {
    await source.fill('orders', 1, {}, [1])
    const second = Buffer.from(source.cluster.bootstrapServers.split(',')[1]!)
    await target.follow(source, 'orders', { properties: [{ name: 'bootstrap.servers', value: second }] })
    await source.hosts.stop(2 as NodeId, 'clean')
    await target.restart('kill')
    await source.produce('orders', 1)
    await target.untilEqual(source, 'orders')
    expect((await target.linkStatus()).bootstrapServers).toBe(second.toString())
  }))

test('the credentials are encrypted once the cluster has a secret, and a paused link follows its rotation', () =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 1)
    await target.follow(source, 'orders', { properties: [...propertiesFor(source.cluster)!, LOGIN] })
    await target.link('pause')
    expect(storedLinks(target)).toContain('hunter2')
    for (const secrets of [[OLD], [OLD, NEW], [NEW]] as [string, string?][]) {
      await stopAndSetSecrets(target, ...secrets)
      await target.heal()
      await target.sleep(1_000)
      expect(storedLinks(target)).not.toContain('hunter2')
    }
    await target.link('resume')
    await source.produce('orders', 1)
    await target.untilEqual(source, 'orders')

    await stopAndSetSecrets(target, OLD)
    await target.heal()
    await target.sleep(SYNC_MS)
    expect(JSON.stringify((await target.linkStatus()).sync?.problems)).toContain('another kavka.cluster.secret')
    await target.link('set', { properties: [...propertiesFor(source.cluster)!, LOGIN] })
    expect(storedLinks(target)).not.toContain('hunter2')
    await source.produce('orders', 1)
    await target.untilEqual(source, 'orders')
  }))
