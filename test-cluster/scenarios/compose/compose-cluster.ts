/** Runs deploy/compose.yaml. Docker's client and Docker Compose use the API socket of a private Podman. */
import { execFileSync, spawn } from 'node:child_process'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '@kavka/testkit'
import { ask, cache, environment, podman, untilHealthy } from '../../compat/containers/container-engine.ts'
import { OUR_BROKERS, ourComposeFile } from '../../compat/containers/our-compose-file.ts'
import { eventually } from '../../support/process/eventually.ts'

export const ENGINES = ['docker', 'podman'] as const
const PROJECT = 'kavka'
const VOLUMES = [...OUR_BROKERS, 'prometheus', 'security', 'scrape']

export interface ComposeCluster {
  readonly engine: (typeof ENGINES)[number]
  /** Contains compose.yaml. */
  readonly cwd: string
  readonly env: NodeJS.ProcessEnv
  /** The brokers' ports on the host. */
  readonly ports: readonly number[]
}

export async function withComposeCluster(
  engine: ComposeCluster['engine'],
  check: (cluster: ComposeCluster) => Promise<void>,
): Promise<void> {
  const cwd = mkdtempSync(join(tmpdir(), 'kavka-compose-'))
  const socket = join(cwd, 'engine.sock')
  // DOCKER_HOST is set for Podman too, so that the scenario never contacts the user's Docker.
  const env = { ...environment, DOCKER_HOST: `unix://${socket}`, DOCKER_CONTEXT: '', COMPOSE_PROJECT_NAME: undefined }
  const serve = ['system', 'service', '--time=0', env.DOCKER_HOST]
  const service = engine === 'docker' ? spawn('podman', serve, { env, stdio: 'ignore' }) : null
  try {
    removeProject()
    const ports = await freePorts(3)
    writeFileSync(join(cwd, 'compose.yaml'), ourComposeFile(ports))
    if (service !== null) await eventually(() => existsSync(socket), { what: 'Podman serves its API' })
    const compose = engine === 'docker' ? dockerCompose() : 'podman-compose'
    execFileSync(compose, ['-p', PROJECT, '-f', 'compose.yaml', 'up', '--detach', ...OUR_BROKERS], {
      cwd,
      env,
      stdio: 'pipe',
    })
    for (const id of containerIds()) await untilHealthy(id)
    await check({ engine, cwd, env, ports })
  } finally {
    removeProject()
    service?.kill()
    rmSync(cwd, { recursive: true })
  }
}

export function containerIds(): string[] {
  return podman('ps', '--all', '--quiet', '--filter', `label=com.docker.compose.project=${PROJECT}`).match(/\w+/g) ?? []
}

function removeProject(): void {
  ask('podman', 'rm', '--force', '--time', '0', ...containerIds())
  ask('podman', 'volume', 'rm', '--force', ...VOLUMES.map((name) => `${PROJECT}_${name}`))
  ask('podman', 'network', 'rm', `${PROJECT}_default`)
}

export function dockerCompose(): string {
  const prefix = join(cache, 'docker-compose')
  const program = join(prefix, 'bin/docker-compose')
  if (!existsSync(program))
    execFileSync('micromamba', ['create', '--yes', '--prefix', prefix, '--channel', 'conda-forge', 'docker-compose'])
  return program
}
