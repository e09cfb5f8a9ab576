/**
 * Checks that `npm ci` installs exactly the reviewed dependencies, and that no install script runs without approval.
 */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

interface Manifest {
  readonly name: string
  readonly allowScripts?: Readonly<Record<string, boolean>>
  readonly dependencies?: Readonly<Record<string, string>>
  readonly devDependencies?: Readonly<Record<string, string>>
}

interface Locked {
  readonly version: string
  readonly integrity?: string
  readonly link?: boolean
  readonly hasInstallScript?: boolean
}

const root = fileURLToPath(new URL('../..', import.meta.url))
const read = <Content>(...path: readonly string[]): Content =>
  JSON.parse(readFileSync(join(root, ...path), 'utf8')) as Content

const { workspaces } = read<{ readonly workspaces: readonly string[] }>('package.json')
const manifestPatterns = ['.', ...workspaces].map((directory) => `${directory}/package.json`)
const manifests = globSync(manifestPatterns, { cwd: root }).map((path) => read<Manifest>(path))
const { packages } = read<{ readonly packages: Readonly<Record<string, Locked>> }>('package-lock.json')
/** Excludes the workspace packages. */
const installed = Object.entries(packages)
  .filter(([path, { link }]) => path.includes('node_modules/') && !link)
  .map(([path, locked]) => ({
    name: path.slice(path.lastIndexOf('node_modules/') + 'node_modules/'.length),
    ...locked,
  }))

test('every dependency is pinned to an exact version', () => {
  const named = manifests.flatMap(({ dependencies, devDependencies }) =>
    Object.entries({ ...dependencies, ...devDependencies }),
  )
  const vague = named.filter(([name, version]) => !name.startsWith('@kavka/') && !/^\d+\.\d+\.\d+$/.test(version))
  expect(vague).toEqual([])
  const missing = named.filter(
    ([name, version]) =>
      version !== '*' && !installed.some((locked) => locked.name === name && locked.version === version),
  )
  expect(missing).toEqual([])
})

test('the lockfile has an integrity hash for every package', () => {
  expect(installed.length).toBeGreaterThan(100)
  expect(
    installed.filter(({ integrity }) => !/^sha512-[\w+/]{86}==$/.test(integrity ?? '')).map(({ name }) => name),
  ).toEqual([])
})

test('every package with an install script is explicitly allowed or denied', () => {
  const decided = Object.keys(read<Manifest>('package.json').allowScripts!)
  const scripted = installed.filter(({ hasInstallScript }) => hasInstallScript).map(({ name }) => name)
  expect(scripted.toSorted()).toEqual(decided.toSorted())
})
