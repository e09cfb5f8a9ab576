import { errorText } from '../../error-text.ts'
import { untilNone } from '../../waiting.ts'
import type { NodeAction, NodeControl, Undo } from '../deployment.ts'
import { CONTAINER } from './pod-api.ts'
import type { ContainerStatus, Pod, PodApi } from './pod-api.ts'

const SIGKILL_EXIT_CODE = 137
const STATUS_MS_MAX = 30_000
/** A new pod may have to attach its volume and pull its image on another host. */
const START_MS_MAX = 600_000
const POLL_MS = 500

/** Sends signals from inside the pod, because even a forced deletion gives the broker time to shut down. */
export class PodControl implements NodeControl {
  readonly restartsItself = true
  readonly #api: PodApi
  readonly #name: string

  constructor(api: PodApi, name: string) {
    this.#api = api
    this.#name = name
  }

  async run(action: NodeAction): Promise<void> {
    if (action === 'pause' || action === 'resume') return this.#signal(action === 'pause' ? 'STOP' : 'CONT')
    if (action === 'start') return this.#untilRunning()
    const pod = await this.#until('is missing', STATUS_MS_MAX, (one) => one !== undefined)
    return action === 'kill' ? this.#kill(pod!) : this.#delete(pod!)
  }

  label(action: NodeAction): string {
    return `the ${action} of pod ${this.#name}`
  }

  manualCommand(undo: Undo): string | null {
    if (undo === 'start') return null
    const { context, namespace } = this.#api
    return `kubectl exec ${context === null ? '' : `--context ${context} `}-n ${namespace} ${this.#name} -c ${CONTAINER} -- sh -c "kill -CONT -1"`
  }

  /** Signals every process of the broker's container. Sidecars share its PID namespace, but not its mount namespace. */
  #signal(signal: 'KILL' | 'STOP' | 'CONT'): Promise<void> {
    const script = `cd /proc; for pid in [0-9]*; do
      if [ $pid != $$ ] && [ $pid/ns/mnt -ef self/ns/mnt ]; then kill -s ${signal} $pid || [ ! -e $pid ] || exit; fi
    done`
    return this.#api.exec(this.#name, ['sh', '-c', script])
  }

  /** Until the kubelet reports the exit, the pod still appears to be ready. */
  async #kill(before: Pod): Promise<void> {
    const id = containerOf(before)?.containerID
    // The command can die with its container, so its failure alone means nothing.
    const failure = await this.#signal('KILL').then(
      () => '',
      (error: unknown) => ` (${errorText(error)})`,
    )
    await this.#until(`reports no exit by SIGKILL${failure}`, STATUS_MS_MAX, (pod) =>
      [containerOf(pod)?.state?.terminated, containerOf(pod)?.lastState?.terminated].some(
        (exit) => exit?.exitCode === SIGKILL_EXIT_CODE && exit.containerID === id,
      ),
    )
    this.#api.forwards?.drop(this.#name)
  }

  async #delete({ metadata, spec }: Pod): Promise<void> {
    await this.#api.delete(this.#name)
    const withinMs = spec.terminationGracePeriodSeconds * 1000 + STATUS_MS_MAX
    await this.#until('is still terminating', withinMs, (pod) => pod?.metadata.uid !== metadata.uid)
    this.#api.forwards?.drop(this.#name)
  }

  async #untilRunning(): Promise<void> {
    const pod = await this.#until('is not running', START_MS_MAX, (one) => isRunning(one) || isBackingOff(one))
    if (isRunning(pod)) return
    // Each kill doubles the kubelet's restart delay, up to five minutes. A new pod has no delay.
    if (containerOf(pod)?.lastState?.terminated?.exitCode !== SIGKILL_EXIT_CODE)
      throw new Error(`Pod ${this.#name} is in CrashLoopBackOff. See kubectl logs --previous ${this.#name}`)
    await this.#delete(pod!)
    await this.#until('is not running', START_MS_MAX, isRunning)
  }

  /** A failed request is retried, like any other poll. */
  async #until(otherwise: string, withinMs: number, isDone: (pod?: Pod) => boolean): Promise<Pod | undefined> {
    let pod: Pod | undefined
    const poll = async (): Promise<string[]> => {
      pod = (await this.#api.list(`statefulset.kubernetes.io/pod-name=${this.#name}`))[0]
      return isDone(pod) ? [] : [`Pod ${this.#name} ${otherwise} after ${withinMs / 1000} s`]
    }
    const [problem] = await untilNone(() => poll().catch((error: unknown) => [errorText(error)]), {
      withinMs,
      everyMs: POLL_MS,
    })
    if (problem !== undefined) throw new Error(problem)
    return pod
  }
}

export function isReady(pod?: Pod): boolean {
  return isRunning(pod) && (pod?.status.conditions ?? []).some((one) => one.type === 'Ready' && one.status === 'True')
}

function isRunning(pod?: Pod): boolean {
  return containerOf(pod)?.state?.running !== undefined && pod?.metadata.deletionTimestamp === undefined
}

function isBackingOff(pod?: Pod): boolean {
  return containerOf(pod)?.state?.waiting?.reason === 'CrashLoopBackOff'
}

function containerOf(pod?: Pod): ContainerStatus | undefined {
  return pod?.status.containerStatuses?.find(({ name }) => name === CONTAINER)
}
