/** One Helm release of the chart, in a namespace that enforces the restricted Pod Security Standard. */
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { eventually } from '../../support/process/eventually.ts'
import { buildOf, repository } from '../../support/process/released-build.ts'
import { same } from '../check.ts'
import { chart } from '../helm/helm.ts'
import type { Kubernetes } from './kubernetes.ts'

export const NAME = 'kafka-kavka'
export const IMAGE_TAG = 'current'
/** Lets five pods and a Job fit on a host with two cores. */
export const SMALL = 'resources.requests.cpu=250m'
export const KAVKA = fileURLToPath(new URL('../../../packages/kavka/bin/kavka.cjs', import.meta.url))
/** A shell command for a `kavka` that cannot resolve the names of the pods. */
export const KAVKA_ON_LAPTOP = `unshare --mount sh -c 'mount --bind /dev/null /etc/resolv.conf && exec "$@"' - "${process.execPath}" "${KAVKA}"`
const TIMEOUT = '--timeout=10m'

export interface Pod {
  readonly metadata: { readonly name: string; readonly uid: string; readonly deletionTimestamp?: string }
  readonly spec: { readonly containers: readonly { readonly image: string }[] }
  readonly status: {
    readonly podIP?: string
    readonly conditions?: readonly { readonly type: string; readonly status: string }[]
    readonly containerStatuses?: readonly { readonly restartCount: number }[]
  }
}

export class Release {
  readonly kubernetes: Kubernetes
  readonly namespace: string
  /** Options that `kavka` needs for a secured cluster. */
  clientOptions: readonly string[] = []
  readonly #settings: readonly string[]
  #volumeCount = 0

  /** `settings` apply to every installation. */
  constructor(kubernetes: Kubernetes, namespace: string, settings: readonly string[] = []) {
    this.#settings = settings
    this.kubernetes = kubernetes
    this.namespace = namespace
  }

  get bootstrap(): string {
    return `${NAME}.${this.namespace}.svc.cluster.local:9092`
  }

  async createNamespace(): Promise<void> {
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' }
    await this.kubernetes.create(
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: this.namespace, labels } },
      {
        apiVersion: 'storage.k8s.io/v1',
        kind: 'StorageClass',
        metadata: { name: this.namespace },
        provisioner: 'kubernetes.io/no-provisioner',
        volumeBindingMode: 'WaitForFirstConsumer',
        allowVolumeExpansion: true,
      },
    )
  }

  /** The node has no provisioner, so each release has a storage class with its own local volumes. */
  async addVolumes(count: number): Promise<void> {
    const anyHost = { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'Exists' }] }
    const volumes = Array.from({ length: count }, () => ({
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: `${this.namespace}-${this.#volumeCount++}` },
      spec: {
        storageClassName: this.namespace,
        capacity: { storage: '500Gi' },
        accessModes: ['ReadWriteOnce'],
        local: { path: this.kubernetes.directory() },
        nodeAffinity: { required: { nodeSelectorTerms: [anyHost] } },
      },
    }))
    await this.kubernetes.create(...volumes)
  }

  /** Each setting is an argument of `--set`, or an option of Helm. */
  async install(settings: readonly string[] = [], from = chart): Promise<void> {
    await this.startInstall([...settings, '--wait', '--wait-for-jobs', TIMEOUT], from)
    await this.rolledOut()
  }

  async startInstall(settings: readonly string[], from = chart): Promise<void> {
    await this.helm('install', 'kafka', from, ...this.#installOptions(settings))
  }

  template(settings: readonly string[], from = chart): Promise<string> {
    return this.helm('template', 'kafka', from, ...this.#installOptions(settings))
  }

  /** Installs the chart and the image of the commit. Returns the path of that chart. */
  async installEarlier(commit: string, settings: readonly string[] = []): Promise<string> {
    const checkout = join(dirname(buildOf(commit, console.log)), '../../..')
    const from = join(checkout, 'deploy/helm/kavka')
    await this.kubernetes.importKavkaImage(checkout, `kavka:at-${commit}`)
    await this.install([`image.tag=at-${commit}`, ...settings], from)
    return from
  }

  /** Deletes the namespace without waiting for a controlled shutdown. */
  async discard(): Promise<void> {
    await this.kubectl('delete', 'namespace', this.namespace, '--wait=false')
    await this.kubectl('delete', 'pods', '--all', '--grace-period=1', '--wait=false')
  }

  async upgrade(...settings: readonly string[]): Promise<void> {
    await this.#upgrade(settings, TIMEOUT)
    await this.rolledOut()
  }

  /** Runs an upgrade that must fail, and returns Helm's output. */
  failedUpgrade(settings: readonly string[], timeout = TIMEOUT): Promise<string> {
    const succeeded = (): never => {
      throw new Error(`the upgrade with ${settings.join(' ')} has succeeded`)
    }
    return this.#upgrade(settings, timeout).then(succeeded, String)
  }

  async rollBack(revision: number): Promise<void> {
    await this.helm('rollback', 'kafka', String(revision), TIMEOUT)
    await this.rolledOut()
  }

  async revision(): Promise<number> {
    return (JSON.parse(await this.helm('status', 'kafka', '--output=json')) as { version: number }).version
  }

  async rolledOut(): Promise<void> {
    await this.kubectl('rollout', 'status', `statefulset/${NAME}`, TIMEOUT)
  }

  async pods(): Promise<readonly Pod[]> {
    const listed = await this.kubectl('get', 'pods', '--selector=app.kubernetes.io/name=kavka', '--output=json')
    return (JSON.parse(listed) as { items: Pod[] }).items
  }

  async images(): Promise<readonly string[]> {
    return [...new Set((await this.pods()).map(({ spec }) => spec.containers[0]!.image))]
  }

  /** Changes if any pod is replaced. */
  async podIds(): Promise<readonly string[]> {
    return (await this.pods()).map(({ metadata }) => metadata.uid)
  }

  /** Resolves when the pod has been deleted. The StatefulSet then creates a new pod with an empty volume. */
  async loseVolume(ordinal: number): Promise<void> {
    await this.kubectl('delete', 'pvc', `data-${NAME}-${ordinal}`, '--wait=false')
    await this.kubectl('delete', 'pod', `${NAME}-${ordinal}`)
  }

  /** kubectl does not wait here, because it can hang if a new pod already has the name of a deleted one. */
  async replaceAllPods(): Promise<void> {
    const before = await this.podIds()
    await this.kubectl('delete', 'pods', '--selector=app.kubernetes.io/name=kavka', '--grace-period=2', '--wait=false')
    await eventually(async () => (await this.podIds()).every((id) => !before.includes(id)), {
      what: 'the pods are deleted',
      everyMs: 500,
    })
    for (const ordinal of before.keys()) await this.podReady(ordinal)
  }

  async podReady(ordinal: number): Promise<void> {
    const isIt = (pod: Pod): boolean => pod.metadata.name === `${NAME}-${ordinal}` && isReady(pod)
    await eventually(async () => (await this.pods()).some(isIt), {
      what: `pod ${ordinal} is ready`,
      withinMs: 240_000,
      everyMs: 1_000,
    })
  }

  /** Waits for the rebalance, and checks the members and the balance. */
  async expectSize(brokerIds: readonly number[], controllers: number): Promise<void> {
    await this.kavka('cluster', 'rebalance', '--status', '--wait')
    const brokers = await this.query<{ id: number; replicas: number }[]>('broker', 'list')
    const { voters } = await this.query<{ voters: { id: number }[] }>('quorum', 'describe')
    const idsOf = (members: readonly { id: number }[]): number[] =>
      members.map(({ id }) => id).toSorted((a, b) => a - b)
    same([idsOf(brokers), idsOf(voters)], [brokerIds, brokerIds.slice(0, controllers)], 'brokers and voters')
    const counts = brokers.map(({ replicas }) => replicas)
    same(Math.max(...counts) - Math.min(...counts) <= 1, true, `the replica counts ${counts.join()} are even`)
  }

  async clusterId(): Promise<string> {
    return (await this.query<{ cluster: string }>('cluster', 'info')).cluster
  }

  async query<T>(...args: string[]): Promise<T> {
    return JSON.parse(await this.kavka(...args, '--json')) as T
  }

  kavka(...args: string[]): Promise<string> {
    return this.kubernetes.run([process.execPath, KAVKA, ...args, '--brokers', this.bootstrap, ...this.clientOptions])
  }

  kubectl(...args: string[]): Promise<string> {
    return this.kubernetes.run(['kubectl', '--namespace', this.namespace, ...args])
  }

  helm(...args: string[]): Promise<string> {
    return this.kubernetes.run(['helm', '--namespace', this.namespace, ...args])
  }

  /** Runs commands as a user would type them, with this namespace as the default. */
  async shell(script: string, directory = repository): Promise<string> {
    await this.kubernetes.run(['kubectl', 'config', 'set-context', '--current', `--namespace=${this.namespace}`])
    return this.kubernetes.run(['bash', '-ec', `cd "$0"\n${script}`, directory])
  }

  /** The pods and the end of their logs, for the report of a failure. */
  async describe(): Promise<string> {
    const logs = ['logs', '--selector=app.kubernetes.io/instance=kafka', '--prefix', '--tail=10', '--ignore-errors']
    return `${await this.kubectl('get', 'pods', '--output=wide')}${await this.kubectl(...logs).catch(String)}`
  }

  #installOptions(settings: readonly string[]): string[] {
    return setOptions([`image.tag=${IMAGE_TAG}`, `storage.className=${this.namespace}`, ...this.#settings, ...settings])
  }

  #upgrade(settings: readonly string[], timeout: string): Promise<string> {
    return this.helm('upgrade', 'kafka', chart, '--reuse-values', ...setOptions(settings), timeout)
  }
}

export function isReady({ status }: Pod): boolean {
  return status.conditions?.some((one) => one.type === 'Ready' && one.status === 'True') === true
}

function setOptions(settings: readonly string[]): string[] {
  return settings.flatMap((setting) => (setting.startsWith('--') ? [setting] : ['--set', setting]))
}
