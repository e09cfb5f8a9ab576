/** Changes of the cluster's size, which the chart's Jobs apply, and the upgrade from the latest release. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { eventually } from '../../support/process/eventually.ts'
import { LATEST_RELEASE } from '../../support/process/released-build.ts'
import { same } from '../check.ts'
import { exampleValues, secure } from './manual-examples.ts'
import { IMAGE_TAG, KAVKA, NAME, SMALL } from './release.ts'
import type { Release } from './release.ts'
import { underLoad } from './under-load.ts'

const SASL = [
  'config.listener\\.security\\.protocol\\.map=PLAINTEXT:SASL_PLAINTEXT\\,CONTROLLER:PLAINTEXT',
  'config.sasl\\.enabled\\.mechanisms=SCRAM-SHA-512',
  'envFrom[0].secretRef.name=passwords',
]
const JAAS = 'ScramLoginModule required username="admin" password="admin-password";'
const SASL_CLIENT = `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=${JAAS}\n`

export async function growAndShrink(release: Release): Promise<void> {
  await release.install([SMALL])
  await underLoad(release, '3 to 5 to 3 nodes', async () => {
    await release.upgrade('nodes=5')
    await release.expectSize([0, 1, 2, 3, 4], 3)
    await release.upgrade('nodes=3')
    await release.expectSize([0, 1, 2], 3)
  })
  const revision = await release.revision()
  await underLoad(release, 'a refusal, a retained volume and rollbacks', async () => {
    await expectRefusal(release, ['nodes=2', 'controllers=1'], 'nothing was changed')
    await release.rollBack(revision)
    await release.upgrade('nodes=4')
    await release.expectSize([0, 1, 2, 3], 3)
    await release.rollBack(revision)
    await release.expectSize([0, 1, 2], 3)
  })
}

/** The check starts with three volumes, so the fourth pod cannot be scheduled. */
export async function timeOut(release: Release): Promise<void> {
  await release.install([SMALL])
  await release.failedUpgrade(['nodes=4'], '--timeout=45s')
  const reported = async (): Promise<boolean> => {
    const log = await release.kubectl('logs', `job/${NAME}-scale-after`)
    if (!log.includes(`were not ready:\nPod ${NAME}-3 is Pending: Unschedulable`)) throw new Error(log)
    return true
  }
  await eventually(reported, { what: 'the Job names the Pending pod', everyMs: 1_000 })
  await release.addVolumes(1)
  await release.upgrade('nodes=4')
  await release.expectSize([0, 1, 2, 3], 3)
}

export async function changeVoters(release: Release): Promise<void> {
  await release.install([SMALL, 'nodes=1', 'controllers=1'])
  await release.kavka('topic', 'create', 'first', '--partitions', '6')
  const [clusterId, [first]] = [await release.clusterId(), await release.podIds()]
  await release.upgrade('nodes=3', 'controllers=3')
  await release.expectSize([0, 1, 2], 3)
  same((await release.podIds())[0], first, 'the first pod, which must not restart')
  same(await release.query('topic', 'list'), [{ topic: 'first', partitions: 6, replicas: 3 }], 'topics')
  await underLoad(release, 'lost volume of a dynamic voter', async () => {
    const former = await directoryOfVoter(release, 1)
    await release.loseVolume(1)
    await release.podReady(1)
    same([former, undefined].includes(await directoryOfVoter(release, 1)), false, 'the ready pod votes')
    const log = await release.kubectl('logs', `${NAME}-1`)
    same(log.includes('advertised.listeners'), false, `the log blames advertised.listeners: ${log}`)
  })
  await underLoad(release, '3 to 5 to 3 nodes and controllers', async () => {
    await release.upgrade('nodes=5', 'controllers=5')
    await release.expectSize([0, 1, 2, 3, 4], 5)
    await release.upgrade('nodes=3', 'controllers=3')
    await release.expectSize([0, 1, 2], 3)
  })
  await loseFirstVolumeAlone(release)
  same(await release.clusterId(), clusterId, 'cluster ID')
}

/** The first node loses its volume while no other controller can tell it about the cluster. */
async function loseFirstVolumeAlone(release: Release): Promise<void> {
  await release.kubectl('scale', `statefulset/${NAME}`, '--replicas=1')
  await eventually(async () => (await release.pods()).length === 1, {
    what: 'one pod remains',
    withinMs: 120_000,
    everyMs: 1_000,
  })
  await release.loseVolume(0)
  await eventually(async () => (await release.kubectl('logs', `${NAME}-0`)).includes('Waiting for a controller'), {
    what: 'the empty node waits',
    withinMs: 120_000,
    everyMs: 1_000,
  })
  await release.kubectl('scale', `statefulset/${NAME}`, '--replicas=3')
  await release.rolledOut()
  await release.expectSize([0, 1, 2], 3)
}

export async function changeProcesses(release: Release): Promise<void> {
  await release.install()
  await underLoad(release, '1 to 2 to 1 processes', async () => {
    await release.upgrade('processes=2')
    await release.expectSize([0, 1, 2, 1000, 1001, 1002], 3)
    await release.upgrade('processes=1')
    await release.expectSize([0, 1, 2], 3)
  })
}

export async function scaleSecured(release: Release): Promise<void> {
  const file = join(release.kubernetes.directory(), 'client.properties')
  writeFileSync(file, SASL_CLIENT)
  release.clientOptions = ['--command-config', file]
  await release.kubectl('create', 'secret', 'generic', 'client', `--from-file=${file}`)
  const passwords = [`KAFKA_SASL_JAAS_CONFIG=${JAAS}`, 'KAFKA_KAVKA_CLUSTER_SECRET=the-secret-of-this-test-cluster']
  await release.kubectl('create', 'secret', 'generic', 'passwords', ...passwords.map((one) => `--from-literal=${one}`))
  await release.install(['nodes=1', 'controllers=1', 'secrets={client}', ...SASL])
  // An upgrade of the same size needs no credentials.
  await release.upgrade()
  await expectRefusal(release, ['nodes=2'], 'testClientConfig')
  for (const ids of [[0, 1, 2], [0]]) {
    await release.upgrade(
      `nodes=${ids.length}`,
      `controllers=${ids.length}`,
      'testClientConfig=/etc/kavka/secrets/client/client.properties',
    )
    await release.expectSize(ids, ids.length)
  }
  await release.kavka('topic', 'create', 'single')
}

/** The check does a cloud provider's part: it gives each load balancer an address, which kube-proxy then routes. */
export async function scaleExternal(release: Release): Promise<void> {
  const ips = ['10.96.0.200', '10.96.0.201', '10.96.0.202']
  await release.install([
    await secure(
      release,
      ips.map((ip) => `IP:${ip}`),
    ),
    exampleValues(release, 'Connect clients from outside Kubernetes'),
    `external.addresses={${ips.map((ip) => `${ip}:9094`).join()}}`,
    'nodes=1,controllers=1',
  ])
  await release.kavka('topic', 'create', 'first', '--partitions', '6')
  await release.upgrade('nodes=3', 'controllers=3')
  for (const [id, ip] of ips.entries()) {
    const patch = JSON.stringify({ status: { loadBalancer: { ingress: [{ ip }] } } })
    await release.kubectl('patch', `service/${NAME}-${id}`, '--subresource=status', `--patch=${patch}`)
  }
  await release.expectSize([0, 1, 2], 3)
  for (const command of [['produce', 'first', 'record'], ['doctor']])
    await release.kubernetes.run([
      process.execPath,
      KAVKA,
      ...command,
      '--brokers',
      `${ips[0]}:9094`,
      ...release.clientOptions,
    ])
}

export async function upgradeLatestRelease(release: Release): Promise<void> {
  await release.installEarlier(LATEST_RELEASE)
  // The new chart must also validate settings with the earlier image.
  await expectRefusal(release, ['config.num\\.partitions=many'], 'The new configuration is invalid')
  await underLoad(release, 'upgrade from the latest release', () => release.upgrade(`image.tag=${IMAGE_TAG}`))
  await underLoad(release, 'rollback to the latest release', () => release.rollBack(1))
}

async function expectRefusal(release: Release, settings: readonly string[], words: string): Promise<void> {
  const pods = await release.podIds()
  const output = await release.failedUpgrade(settings)
  same([output.includes(words), await release.podIds()], [true, pods], `the upgrade fails with "${words}": ${output}`)
}

async function directoryOfVoter(release: Release, id: number): Promise<string | undefined> {
  const { voters } = await release.query<{ voters: { id: number; directoryId: string }[] }>('quorum', 'describe')
  return voters.find((voter) => voter.id === id)?.directoryId
}
