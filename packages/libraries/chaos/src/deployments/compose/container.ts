/** Interprets the output of `docker inspect` and `podman inspect`. */
import { realpathSync } from 'node:fs'
import { basename, resolve } from 'node:path'
import type { BrokerView } from '@kavka/client'

export interface Container {
  readonly Name: string
  readonly State: {
    readonly Status: string
    readonly StartedAt: string
    readonly Health?: { readonly Status: string } | null
  }
  readonly Config: {
    readonly Hostname: string
    readonly Env: readonly string[] | null
    readonly Labels: Readonly<Record<string, string>>
    readonly Healthcheck?: { readonly Test?: readonly string[] } | null
  }
  readonly HostConfig: {
    readonly NetworkMode?: string
    readonly PortBindings: Readonly<Record<string, readonly { readonly HostPort: string }[] | null>> | null
  }
}

export const PROJECT_LABEL = 'com.docker.compose.project'

export function nameOf({ Name }: Container): string {
  return Name.replace(/^\//, '')
}

/** The containers of `compose run` have a service's settings, but are no part of the cluster. */
export function isServiceOf({ Config: { Labels } }: Container, file: string): boolean {
  if (Labels['com.docker.compose.oneoff'] === 'True') return false
  const directory = Labels[`${PROJECT_LABEL}.working_dir`] ?? ''
  // podman-compose records paths as they were typed, and the directory of the first file.
  return (Labels[`${PROJECT_LABEL}.config_files`] ?? '')
    .split(',')
    .some((path) => realPathOf(resolve(path) === path ? path : resolve(directory, basename(path))) === realPathOf(file))
}

function realPathOf(path: string): string {
  try {
    return realpathSync.native(path)
  } catch {
    // Another project's file can be deleted or inaccessible.
    return resolve(path)
  }
}

/** Returns the first advertised address that leads from the host to the container. */
export function hostAddressOf(container: Container): string | undefined {
  const listeners = settingOf(container, 'ADVERTISED_LISTENERS') ?? ''
  return [...listeners.matchAll(/:\/\/(([^,]+):(\d+))/g)].find(
    ([, , host, port]) =>
      container.HostConfig.NetworkMode === 'host' ||
      (publishes(container, Number(port)) && !hostNamesOf(container).includes(host!)),
  )?.[1]
}

/** With a mounted properties file, only the advertised address identifies a broker's container. */
export function containersOf({ nodeId, host, port }: BrokerView, containers: readonly Container[]): Container[] {
  const idOf = (one: Container): string | undefined => settingOf(one, 'NODE_ID') ?? settingOf(one, 'BROKER_ID')
  const candidates = containers.filter((one) => [undefined, String(nodeId)].includes(idOf(one)))
  const matches = [
    candidates.filter((one) => hostNamesOf(one).includes(host)),
    candidates.filter((one) => idOf(one) !== undefined && publishes(one, port)),
    candidates.filter((one) => idOf(one) !== undefined),
    candidates.filter((one) => publishes(one, port)),
  ]
  return matches.find(({ length }) => length > 0) ?? []
}

export function healthCommandOf({ Config }: Container): readonly string[] | null {
  const [kind, ...words] = Config.Healthcheck?.Test ?? []
  if (kind === 'CMD-SHELL') return ['sh', '-c', words.join(' ')]
  return kind === 'CMD' ? words : null
}

function settingOf({ Config }: Container, name: string): string | undefined {
  const variable = Config.Env?.find((one) => one.startsWith(`KAFKA_${name}=`) || one.startsWith(`KAFKA_CFG_${name}=`))
  return variable?.slice(variable.indexOf('=') + 1).trim()
}

function publishes({ HostConfig }: Container, port: number): boolean {
  return Object.values(HostConfig.PortBindings ?? {}).some((all) => all?.some((one) => Number(one.HostPort) === port))
}

function hostNamesOf(container: Container): (string | undefined)[] {
  return [nameOf(container), container.Config.Hostname, container.Config.Labels['com.docker.compose.service']]
}
