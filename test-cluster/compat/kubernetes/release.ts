/** One Helm release of the chart, in a namespace that enforces the restricted Pod Security Standard. */
import { fileURLToPath } from 'node:url'
import { eventually } from '../../support/process/eventually.ts'
import { same } from '../check.ts'
import { chart } from '../helm/helm.ts'
import type { Kubernetes } from './kubernetes.ts'

export const NAME = 'kafka-kavka'
export const IMAGE_TAG = 'current'
/** Lets five pods and a Job fit on a host with two cores. */
export const SMALL = 'resources.requests.cpu=250m'
const KAVKA = fileURLToPath(new URL('../../../packages/kavka/bin/kavka.cjs', import.meta.url))
const TIMEOUT = '--timeout=10m'

export interface Pod {
  readonly metadata: { readonly name: string; readonly uid: string }
  readonly status: {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[]
    readonly containerStatuses?: readonly { readonly restartCount: number }[]
  }
}

export class Release {
  readonly kubernetes: Kubernetes
  readonly namespace: string
  /** Options that `kavka` needs for a secured cluster. */
  clientOptions: readonly string[] = []
  #volumeCount = 0

  constructor(kubernetes: Kubernetes, namespace: string) {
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
        capacity: { storage: '100Gi' },
        accessModes: ['ReadWriteOnce'],
        local: { path: this.kubernetes.directory() },
        nodeAffinity: { required: { nodeSelectorTerms: [anyHost] } },
      },
    }))
    await this.kubernetes.create(...volumes)
  }

  /** Each setting is an argument of `--set`. */
  async install(settings: readonly string[] = [], from = chart): Promise<void> {
    const all = [`image.tag=${IMAGE_TAG}`, `storage.className=${this.namespace}`, ...settings]
    await this.helm('install', 'kafka', from, ...setOptions(all), '--wait', '--wait-for-jobs', TIMEOUT)
    await this.rolledOut()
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

  /** Changes if any pod is replaced. */
  async podIds(): Promise<readonly string[]> {
    return (await this.pods()).map(({ metadata }) => metadata.uid)
  }

  /** Resolves when the pod has been deleted. The StatefulSet then creates a new pod with an empty volume. */
  async loseVolume(ordinal: number): Promise<void> {
    await this.kubectl('delete', 'pvc', `data-${NAME}-${ordinal}`, '--wait=false')
    await this.kubectl('delete', 'pod', `${NAME}-${ordinal}`)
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

  /** The pods and the end of their logs, for the report of a failure. */
  async describe(): Promise<string> {
    const logs = ['logs', '--selector=app.kubernetes.io/instance=kafka', '--prefix', '--tail=10', '--ignore-errors']
    return `${await this.kubectl('get', 'pods', '--output=wide')}${await this.kubectl(...logs).catch(String)}`
  }

  #upgrade(settings: readonly string[], timeout: string): Promise<string> {
    return this.helm('upgrade', 'kafka', chart, '--reuse-values', ...setOptions(settings), timeout)
  }
}

export function isReady({ status }: Pod): boolean {
  return status.conditions?.some((one) => one.type === 'Ready' && one.status === 'True') === true
}

function setOptions(settings: readonly string[]): string[] {
  return settings.flatMap((setting) => ['--set', setting])
}
