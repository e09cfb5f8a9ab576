import { existsSync } from 'node:fs'
import { addressText } from '@kavka/client'
import type { BrokerView } from '@kavka/client'
import { errorText } from '../../error-text.ts'
import { untilNone } from '../../waiting.ts'
import type { DiscoveredDeployment, NodeAction, NodeControl } from '../deployment.ts'
import { runTool, TOOL_MS_MAX } from '../run-tool.ts'
import type { RunTool } from '../run-tool.ts'
import { containersOf, healthCommandOf, hostAddressOf, isServiceOf, nameOf, PROJECT_LABEL } from './container.ts'
import type { Container } from './container.ts'

const ENGINES = ['docker', 'podman']
const VERBS = { stop: 'stop', kill: 'kill', pause: 'pause', start: 'start', resume: 'unpause' }
/** The engine ends a controlled shutdown itself, after the service's `stop_grace_period`. */
const STOP_MS_MAX = 600_000

/** The containers of a Compose file. All Compose programs set the same labels, so only the engine is used. */
export class ComposeProject implements DiscoveredDeployment {
  readonly description: string
  readonly #engine: string
  readonly #run: RunTool
  readonly #containers: readonly Container[]
  /** The names of the brokers' containers. Other services of the project are never touched. */
  #names: readonly string[] = []

  private constructor(engine: string, containers: readonly Container[], run: RunTool) {
    this.description = `Compose project ${projectOf(containers[0]!)} (${engine})`
    this.#engine = engine
    this.#containers = containers
    this.#run = run
  }

  /** `name` chooses among several projects that were started from the file. */
  static async find(file: string, name: string | undefined, run = runTool): Promise<ComposeProject> {
    if (!existsSync(file)) throw new Error(`The Compose file ${file} does not exist`)
    const reasons: string[] = []
    for (const engine of ENGINES) {
      const all = await listContainers(engine, run).catch((error: unknown) => errorText(error))
      reasons.push(typeof all === 'string' ? all : `${engine} has none`)
      if (typeof all === 'string') continue
      const own = all.filter((one) => isServiceOf(one, file) && (!name || projectOf(one) === name))
      const projects = [...new Set(own.map(projectOf))]
      if (projects.length === 1) return new ComposeProject(engine, own, run)
      if (projects.length > 1)
        throw new Error(`${file} runs as the projects ${projects.join(', ')}. Choose one with COMPOSE_PROJECT_NAME`)
    }
    throw new Error(
      `Found no running container of ${file}${name ? ` in the project ${name}` : ''} (${reasons.join('; ')}). Start the cluster first, for example with: docker compose -f ${file} up --detach`,
    )
  }

  bootstrapServers(): string {
    const addresses = this.#containers.flatMap((one) => hostAddressOf(one) ?? [])
    if (addresses.length > 0) return addresses.toSorted().join(',')
    throw new Error(
      `No container of the ${this.description} has a published port in KAFKA_ADVERTISED_LISTENERS. Add --brokers with an address that this host can reach`,
    )
  }

  controlsOf(brokers: readonly BrokerView[]): NodeControl[] {
    this.#names = brokers.map((broker) => {
      const names = containersOf(broker, this.#containers).map(nameOf)
      if (names.length === 1) return names[0]!
      throw new Error(
        `Broker ${broker.nodeId} at ${addressText(broker)} matches ${names.join(' and ') || 'no running container'} of the ${this.description}. Check --brokers and the KAFKA_NODE_ID of each service`,
      )
    })
    const shared = this.#names.find((name, index) => this.#names.indexOf(name) < index)
    if (shared !== undefined)
      throw new Error(`Container ${shared} serves several nodes. Set KAFKA_NODE_ID in the service of each broker`)
    return this.#names.map((name) => {
      const command = (action: NodeAction): string => `${this.#engine} ${VERBS[action]} ${name}`
      return { restartsItself: false, run: (action) => this.#act(action, name), label: command, manualCommand: command }
    })
  }

  async notReady(): Promise<string[]> {
    const containers = await inspect(this.#engine, this.#names, this.#run)
    return (await Promise.all(containers.map((one) => this.#problemsOf(one)))).flat()
  }

  async #problemsOf(container: Container): Promise<string[]> {
    const [name, { Status, Health }, check] = [nameOf(container), container.State, healthCommandOf(container)]
    if (Status !== 'running') return [`container ${name} is ${Status}`]
    if (check === null || Health?.Status === 'healthy') return []
    // Without systemd, Podman never runs a health check itself.
    return this.#run(this.#engine, ['exec', name, ...check]).then(
      () => [],
      (error: unknown) => [`container ${name} fails its health check (${errorText(error)})`],
    )
  }

  async #act(action: NodeAction, name: string): Promise<void> {
    const state = async () => (await inspect(this.#engine, [name], this.#run))[0]!.State
    const before = await state()
    // The engine rejects the undo of a fault that had no effect.
    if ((action === 'start' || action === 'resume') && before.Status === 'running') return
    await this.#run(this.#engine, [VERBS[action], name], action === 'stop' ? STOP_MS_MAX : TOOL_MS_MAX)
    const [problem] = await untilNone(
      async () => {
        const now = await state()
        return hasEffect(action, before, now) ? [] : [now.Status]
      },
      { withinMs: TOOL_MS_MAX, everyMs: 250 },
    )
    if (problem !== undefined) throw new Error(`Container ${name} is ${problem} after ${this.#engine} ${VERBS[action]}`)
  }
}

function hasEffect(action: NodeAction, before: Container['State'], now: Container['State']): boolean {
  if (action === 'pause') return now.Status === 'paused'
  if (action === 'start' || action === 'resume') return now.Status === 'running'
  // A restart policy may have started the container again.
  return now.Status === 'exited' || now.StartedAt !== before.StartedAt
}

async function listContainers(engine: string, run: RunTool): Promise<Container[]> {
  const ids = (await run(engine, ['ps', '--quiet', '--filter', `label=${PROJECT_LABEL}`])).match(/\S+/g)
  return ids === null ? [] : inspect(engine, ids, run)
}

async function inspect(engine: string, names: readonly string[], run: RunTool): Promise<Container[]> {
  return JSON.parse(await run(engine, ['inspect', '--type=container', ...names])) as Container[]
}

function projectOf({ Config }: Container): string {
  return Config.Labels[PROJECT_LABEL]!
}
