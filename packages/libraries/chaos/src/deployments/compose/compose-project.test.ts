import { dirname, resolve } from 'node:path'
import { ComposeProject } from './compose-project.ts'
import { PROJECT_LABEL } from './container.ts'
import type { Container } from './container.ts'

const FILE = resolve('deploy/compose.yaml')
const BROKER = { nodeId: 1, host: 'localhost', port: 9092, rack: null }
const ENV = ['KAFKA_NODE_ID=1', 'KAFKA_ADVERTISED_LISTENERS=IN://one:9092,OTHER://alias:19092,HOST://localhost:9092']

function container(name: string, Env: string[], { project = 'kavka', file = FILE, port = '9092' } = {}): Container {
  const Labels = {
    [PROJECT_LABEL]: project,
    [`${PROJECT_LABEL}.config_files`]: file,
    [`${PROJECT_LABEL}.working_dir`]: dirname(FILE),
  }
  return {
    Name: `/${name}`,
    State: { Status: 'running', StartedAt: '', Health: { Status: 'starting' } },
    Config: { Hostname: name, Env, Labels, Healthcheck: { Test: ['CMD', 'kavka', 'healthcheck'] } },
    HostConfig: { PortBindings: { '9092/tcp': [{ HostPort: port }] } },
  }
}

/** A host that has only Podman, and on which every health check fails. */
function find(containers: readonly Container[], name?: string): Promise<ComposeProject> {
  return ComposeProject.find('deploy/compose.yaml', name, async (tool, args) => {
    if (tool === 'docker' || args[0] === 'exec') throw new Error(`${tool} failed`)
    if (args[0] === 'ps') return containers.map(({ Name }) => Name.slice(1)).join('\n')
    return JSON.stringify(containers.filter(({ Name }) => args.includes(Name.slice(1))))
  })
}

test.each([
  ["Apache's variables", container('one', ENV)],
  ["Bitnami's variables", container('one', ['KAFKA_CFG_NODE_ID=1'], { port: '1' })],
  ['a mounted properties file', container('one', [])],
  ['a relative path in its label', container('one', ENV, { file: 'deploy/compose.yaml' })],
])('finds a broker with %s, and ignores other services and files', async (_, one) => {
  const others = [
    container('grafana', [], { port: '3000' }),
    container('other', ENV, { file: resolve('compose.yaml') }),
  ]
  const project = await find([...others, one])
  expect(project.controlsOf([BROKER])[0]!.manualCommand('resume')).toBe('podman unpause one')
  expect(await project.notReady()).toEqual(['container one fails its health check (podman failed)'])
})

test('bootstraps from the listener that is published on the host', async () => {
  expect((await find([container('one', ENV)])).bootstrapServers()).toBe('localhost:9092')
})

test('never guesses a project or a container', async () => {
  const two = [container('one', ENV), container('two', ENV, { project: 'staging' })]
  await expect(find([])).rejects.toThrow('(docker failed; podman has none)')
  await expect(find(two)).rejects.toThrow('COMPOSE_PROJECT_NAME')
  const staging = await find(two, 'staging')
  expect(() => staging.controlsOf([{ ...BROKER, nodeId: 2 }])).toThrow('matches no running container')
})
