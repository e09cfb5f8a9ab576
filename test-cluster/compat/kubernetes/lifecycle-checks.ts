/** Installation, restarts, configuration mistakes and lost volumes. */
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually } from '../../support/process/eventually.ts'
import { same } from '../check.ts'
import { isReady, NAME } from './release.ts'
import type { Release } from './release.ts'
import { underLoad } from './under-load.ts'

const STALL_MS_MAX = 2_000
/** The default of `initial.broker.registration.timeout.ms`, after which a node outside the chart exits. */
const REGISTRATION_TIMEOUT_MS = 60_000

export async function installAndUninstall(release: Release): Promise<void> {
  await release.install()
  await underLoad(release, 'install and helm test', () => release.helm('test', 'kafka'))
  const brokers = await release.query<{ rack: string }[]>('broker', 'list')
  same(
    brokers.map(({ rack }) => rack),
    ['zone-a', 'zone-a', 'zone-a'],
    'racks',
  )
  const account = `--as=system:serviceaccount:${release.namespace}:${NAME}`
  const may = (...action: string[]): Promise<boolean> =>
    release.kubectl('auth', 'can-i', ...action, account).then(
      () => true,
      () => false,
    )
  same(
    [await may('get', 'nodes'), await may('list', 'nodes'), await may('get', 'secrets')],
    [true, false, false],
    'the service account may get a node, list nodes, get a secret',
  )
  const refusal = await release.failedUpgrade(['controllers=1', 'scaling.enabled=false'])
  same(refusal.includes('controllers cannot change from 3'), true, `new controllers need the Jobs: ${refusal}`)
  await release.helm('uninstall', 'kafka', '--wait')
  await eventually(async () => !(await release.kubectl('get', 'configmaps')).includes(`${NAME}-state`), {
    what: 'the state is deleted with the release',
    everyMs: 500,
  })
  same((await release.kubectl('get', 'pvc', '--output=name')).trim().split('\n').length, 3, 'remaining volume claims')
}

export async function rollingRestart(release: Release): Promise<void> {
  await release.install()
  const before = await release.podIds()
  const stallMs = await underLoad(release, 'rolling restart', async () => {
    await release.upgrade('config.num\\.partitions=5')
    await leadersBalanced(release)
  })
  same(
    (await release.podIds()).filter((id) => before.includes(id)),
    [],
    'pods that did not restart',
  )
  same(stallMs <= STALL_MS_MAX, true, `the longest stall of ${stallMs} ms is at most ${STALL_MS_MAX} ms`)
}

export async function mistypedSetting(release: Release): Promise<void> {
  await release.install()
  const [pods, revision] = [await release.podIds(), await release.revision()]
  const stored = (): Promise<string> => release.kubectl('get', 'configmap', NAME, '--output=jsonpath={.data}')
  const properties = await stored()
  await underLoad(release, 'mistyped settings, then a deleted pod', async () => {
    for (const [setting, words] of [
      ['config.log\\.retention\\.hours=three', 'log.retention.hours'],
      ['config.min\\.insync\\.replica=2', 'Did you mean min.insync.replicas?'],
      ['config.log\\.dirs=/var/lib/kafak', 'cannot write to the data directory'],
      ['env[0].name=KAFKA_NUM_PARTITIONS,env[0].value=many', 'num.partitions'],
    ] as const) {
      const output = await release.failedUpgrade([setting])
      same(output.split('failed:\n')[1]!.includes(words), true, `Helm prints "${words}": ${output}`)
    }
    same([await release.podIds(), await stored()], [pods, properties], 'pods and their configuration')
    await release.kubectl('delete', 'pod', `${NAME}-0`)
    await release.podReady(0)
    await release.rollBack(revision)
  })
}

export async function lostVolume(release: Release): Promise<void> {
  await release.install()
  const clusterId = await release.clusterId()
  await underLoad(release, 'lost volume', async () => {
    await release.loseVolume(0)
    await release.podReady(0)
    await leadersBalanced(release)
  })
  await release.expectSize([0, 1, 2], 3)
  same(await release.clusterId(), clusterId, 'cluster ID')
}

export async function withoutMajority(release: Release): Promise<void> {
  await release.install()
  await release.kubectl('scale', `statefulset/${NAME}`, '--replicas=1')
  await release.kubectl('delete', 'pod', `${NAME}-0`)
  await sleep(REGISTRATION_TIMEOUT_MS + 20_000)
  const states = (await release.pods()).map((pod) => [isReady(pod), pod.status.containerStatuses![0]!.restartCount])
  same(states, [[false, 0]], 'readiness and restarts of the only pod')
  await release.kubectl('scale', `statefulset/${NAME}`, '--replicas=3')
  await release.rolledOut()
}

async function leadersBalanced(release: Release): Promise<void> {
  const isBalanced = async (): Promise<boolean> => {
    const counts = (await release.query<{ leaders: number }[]>('broker', 'list')).map(({ leaders }) => leaders)
    if (!(Math.max(...counts) - Math.min(...counts) <= 1)) throw new Error(`the leader counts are ${counts.join()}`)
    return true
  }
  await eventually(isBalanced, { what: 'the leaders are balanced', withinMs: 15_000, everyMs: 1_000 })
}
