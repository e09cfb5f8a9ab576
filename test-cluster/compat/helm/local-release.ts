/**
 * Runs a release of the chart as local processes: the init script, the nodes and the Jobs, in the order of Helm and of
 * the StatefulSet controller. Only paths and addresses in the rendered objects are replaced.
 */
import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { freePorts } from '@kavka/testkit'
import { eventually } from '../../process/eventually.ts'
import { objectOf } from './chart-objects.ts'
import type { ConfigMap, ContainerSpec, Job, KubernetesObject, PodSpec, StatefulSet } from './chart-objects.ts'
import { ScalingApi } from './scaling-api.ts'

const KAVKA = fileURLToPath(new URL('../../../packages/kavka/bin/kavka.cjs', import.meta.url))
const PODS_MAX = 5
/** 9102 belongs to a pod's second process. */
const PORTS = ['9092', '9093', '8080', '9102']

type Objects = readonly KubernetesObject[]

interface Running {
  readonly child: ChildProcess
  readonly ended: Promise<unknown>
  output: string
}

export class LocalRelease {
  /** The ordinal of each pod that was started. */
  readonly starts: number[] = []
  readonly #directory = mkdtempSync(join(tmpdir(), 'kavka-release-'))
  readonly #api = new ScalingApi(this.#directoryOf('account'))
  readonly #pods = new Map<number, { readonly process: Running; readonly template: string }>()
  readonly #processes: Running[] = []
  #objects: Objects = []
  #ports: readonly number[] = []
  #apiPort = 0

  /** `kavka` is the command of the nodes, for a release with an earlier image. */
  async install(objects: Objects, kavka = KAVKA): Promise<void> {
    this.#ports = (await freePorts(PODS_MAX * PORTS.length)).toSorted((a, b) => a - b)
    this.#apiPort = await this.#api.listen()
    const command = `#!/bin/sh\nexec '${process.execPath}' '${KAVKA}' "$@"\n`
    writeFileSync(join(this.#directoryOf('bin'), 'kavka'), command, { mode: 0o755 })
    await Promise.all([this.#apply(objects, kavka), this.#runJobs(objects, null)])
  }

  /** Returns the output of the hooks, and rejects with it if one fails. */
  async change(objects: Objects, event: 'upgrade' | 'rollback' = 'upgrade'): Promise<string> {
    const before = await this.#runJobs(objects, `pre-${event}`)
    const [, after] = await Promise.all([this.#apply(objects, KAVKA), this.#runJobs(objects, `post-${event}`)])
    return before + after
  }

  /** Runs an upgrade that ends after its first hook, as it does if Helm has timed out. */
  async abandon(objects: Objects): Promise<void> {
    await this.#runJobs(objects, 'pre-upgrade')
  }

  get pods(): readonly number[] {
    return [...this.#pods.keys()].toSorted((a, b) => a - b)
  }

  addressOf(id: number): string {
    return `127.0.0.1:${this.#portOf(id, '9092')}`
  }

  outputOf(id: number): string {
    return this.#pods.get(id)!.process.output
  }

  /** Runs a command against the cluster and returns its output. */
  kavka(args: readonly string[]): Promise<string> {
    const brokers = this.pods.map((id) => this.addressOf(id)).join(',')
    return this.#complete([KAVKA, ...args, '--brokers', brokers], {})
  }

  /** Returns the path of a new file. */
  file(name: string, text: string): string {
    writeFileSync(join(this.#directory, name), text)
    return join(this.#directory, name)
  }

  async stopPod(id: number): Promise<void> {
    const { child, ended } = this.#pods.get(id)!.process
    this.#pods.delete(id)
    child.kill('SIGTERM')
    await ended
  }

  eraseVolume(id: number): void {
    rmSync(this.#directoryOf(`${id}/data`), { recursive: true })
  }

  async startPod(id: number, kavka = KAVKA): Promise<void> {
    const { metadata, spec } = objectOf<StatefulSet>(this.#objects, 'StatefulSet')
    const pod = spec.template.spec
    const [init, node] = [pod.initContainers![0]!, pod.containers[0]!]
    const localize = this.#mount(this.#objects, pod, String(id))
    await this.#complete(init.command.slice(1).map(localize), variablesOf(init, localize, `${metadata.name}-${id}`))
    const file = localize(node.command.at(-1)!)
    const bound = (_: string, name: string, port: string): string => `${name}://127.0.0.1:${this.#portOf(id, port)}`
    writeFileSync(file, localize(readFileSync(file, 'utf8')).replaceAll(/(\w+):\/\/:(\d+)/g, bound))
    appendFileSync(file, `kavka.http.port=${this.#portOf(id, '8080')}\n`)
    if (readFileSync(file, 'utf8').includes('kavka.processes='))
      appendFileSync(file, `kavka.processes.port.step=${this.#portOf(id, '9102') - this.#portOf(id, '9092')}\n`)
    const running = this.#spawn([kavka, 'server', file], variablesOf(node, localize))
    this.#pods.set(id, { process: running, template: JSON.stringify(spec.template) })
    this.starts.push(id)
  }

  async ready(id: number): Promise<void> {
    const { child } = this.#pods.get(id)!.process
    const isReady = async (): Promise<boolean> =>
      (await fetch(`http://127.0.0.1:${this.#portOf(id, '8080')}/readyz`)).ok
    const options = { what: `pod ${id} is ready`, withinMs: 90_000, everyMs: 200, fatal: () => child.exitCode !== null }
    await eventually(isReady, options).catch((cause: unknown) => {
      throw new Error(`pod ${id} is not ready:\n${this.outputOf(id).slice(-4_000)}`, { cause })
    })
  }

  async dispose(): Promise<void> {
    for (const { child } of this.#processes)
      if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid!, 'SIGKILL')
    await Promise.all(this.#processes.map(({ ended }) => ended))
    this.#api.close()
    rmSync(this.#directory, { recursive: true, force: true })
  }

  async #apply(objects: Objects, kavka: string): Promise<void> {
    this.#objects = objects
    const set = objectOf<StatefulSet>(objects, 'StatefulSet')
    const { replicas, template } = set.spec
    const report = (count: number): void => {
      const status = { observedGeneration: 1, replicas, updatedReplicas: count, readyReplicas: count }
      this.#api.statefulSet = { ...set, metadata: { ...set.metadata, generation: 1 }, status }
    }
    report(0)
    const ids = Array.from({ length: replicas }, (_, id) => id)
    await Promise.all(this.pods.filter((id) => id >= replicas).map((id) => this.stopPod(id)))
    await Promise.all(ids.filter((id) => !this.#pods.has(id)).map((id) => this.startPod(id, kavka)))
    for (const id of ids) await this.ready(id)
    for (const id of ids.toReversed()) {
      if (this.#pods.get(id)!.template === JSON.stringify(template)) continue
      await this.stopPod(id)
      await this.startPod(id, kavka)
      await this.ready(id)
    }
    report(replicas)
  }

  /** An `event` of null selects the Jobs that are not hooks. */
  async #runJobs(objects: Objects, event: string | null): Promise<string> {
    const jobs = objects.filter(({ kind, metadata }) => {
      const events = metadata.annotations?.['helm.sh/hook']?.split(',')
      return kind === 'Job' && (event === null ? events === undefined : events?.includes(event))
    }) as Job[]
    let output = ''
    for (const { metadata, spec } of jobs) {
      const container = spec.template.spec.containers[0]!
      const localize = this.#mount(objects, spec.template.spec, metadata.name)
      output += await this.#complete(container.command.slice(1).map(localize), {
        ...variablesOf(container, localize),
        SERVICE_ACCOUNT: this.#directoryOf('account'),
        KUBERNETES_SERVICE_HOST: '127.0.0.1',
        KUBERNETES_SERVICE_PORT: String(this.#apiPort),
      })
    }
    return output
  }

  /** Fills the volumes of a pod. Returns a function that replaces mount paths and the addresses of pods. */
  #mount(objects: Objects, pod: PodSpec, owner: string): (text: string) => string {
    const mounts = [...(pod.initContainers ?? []), ...pod.containers].flatMap(({ volumeMounts }) => volumeMounts)
    const localize = (text: string): string =>
      text
        .replaceAll(/\/etc\/kavka\/\w+|\/var\/lib\/kafka\/data/g, (path) => {
          const mount = mounts.find(({ mountPath }) => mountPath === path)
          return mount === undefined ? path : this.#directoryOf(`${owner}/${mount.name}`)
        })
        .replaceAll(/[\w-]+-(\d)\.[\w.-]+:(909[23])/g, (_, id: string, port: string) => {
          return `127.0.0.1:${this.#portOf(Number(id), port)}`
        })
    const maps = [...objects, this.#api.state].filter((one) => one?.kind === 'ConfigMap') as ConfigMap[]
    for (const { name, configMap } of pod.volumes) {
      const { data = {} } = maps.find(({ metadata }) => metadata.name === configMap?.name) ?? {}
      for (const [file, text] of Object.entries(data))
        writeFileSync(join(this.#directoryOf(`${owner}/${name}`), file), localize(text))
    }
    return localize
  }

  async #complete(args: readonly string[], variables: NodeJS.ProcessEnv): Promise<string> {
    const running = this.#spawn(args, variables)
    await running.ended
    if (running.child.exitCode !== 0) throw new Error(`${args.join(' ')} failed:\n${running.output}`)
    return running.output
  }

  /** Each process gets its own group, so that `dispose` also ends the commands of a Job. */
  #spawn(args: readonly string[], variables: NodeJS.ProcessEnv): Running {
    const env = { ...variables, HOME: this.#directory, PATH: this.#directoryOf('bin') }
    const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'pipe'], detached: true })
    const running = { child, ended: once(child, 'close'), output: '' }
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => (running.output += text))
    this.#processes.push(running)
    return running
  }

  #portOf(id: number, port: string): number {
    return this.#ports[id * PORTS.length + PORTS.indexOf(port)]!
  }

  #directoryOf(name: string): string {
    mkdirSync(join(this.#directory, name), { recursive: true })
    return join(this.#directory, name)
  }
}

function variablesOf({ env = [] }: ContainerSpec, localize: (text: string) => string, pod = ''): NodeJS.ProcessEnv {
  return Object.fromEntries(env.map(({ name, value }) => [name, value === undefined ? pod : localize(value)]))
}
