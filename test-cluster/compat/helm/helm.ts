import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'

export const chart = fileURLToPath(new URL('../../../deploy/helm/kavka', import.meta.url))

/** Caches tools that take minutes to build. */
const cache = fileURLToPath(new URL('../../../.cache/helm', import.meta.url))
const HELM = 'helm.sh/helm/v3/cmd/helm@v3.19.0'
const MODELS = ['kubernetes-models@5.1.0', '@kubernetes-models/prometheus-operator@6.0.0', 'yaml@2.9.1']

let program = 'helm'

export interface HelmResult {
  readonly ok: boolean
  /** stdout followed by stderr. */
  readonly text: string
}

export function helm(...args: string[]): HelmResult {
  const { status, stdout, stderr, error } = spawnSync(program, args, { encoding: 'utf8', maxBuffer: 2 ** 26 })
  return { ok: status === 0, text: error === undefined ? stdout + stderr : error.message }
}

/** Sets the Kubernetes version explicitly, because a Helm binary built with `go install` defaults to an old one. */
export function template(release: string, ...args: string[]): HelmResult {
  return helm('template', release, chart, '--kube-version', '1.31.0', ...args)
}

/** Uses the host's Helm or builds it with Go. */
export function installHelm(): void {
  mkdirSync(cache, { recursive: true })
  if (!helm('version').ok) {
    program = join(cache, 'helm')
    if (!existsSync(program)) run('go', ['install', HELM], { GOBIN: cache })
  }
  installModels()
}

/** Installs the Kubernetes object schemas and a YAML parser from npm. */
function installModels(): void {
  if (!existsSync(join(cache, 'node_modules')))
    run('npm', ['install', '--prefix', cache, '--no-audit', '--no-fund', '--loglevel=error', ...MODELS])
}

/** Imports a module that was installed for this suite only. */
export async function installedModule<T>(file: string): Promise<T> {
  return (await import(pathToFileURL(join(cache, 'node_modules', file)).href)) as T
}

function run(command: string, args: readonly string[], environment: Readonly<Record<string, string>> = {}): void {
  const { status, error } = spawnSync(command, args, {
    stdio: ['ignore', 'ignore', 'inherit'],
    env: { ...process.env, ...environment },
  })
  if (status !== 0) throw new Error(`${command} ${args.join(' ')} failed: ${error?.message ?? `exit ${status}`}`)
}
