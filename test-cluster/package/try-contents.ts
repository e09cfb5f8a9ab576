/** Checks the files of both installed packages. No broker is needed. */
import assert from 'node:assert/strict'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { npmPackageHome } from '../compat/npm-package.ts'
import { command } from './installation.ts'

const manifestOf = (folder: string, name: string): Readonly<Record<string, object>> =>
  JSON.parse(readFileSync(join(folder, 'node_modules', name, 'package.json'), 'utf8')) as Record<string, object>

export function trySizes(folder: string, clientFolder: string): void {
  assertSize(join(folder, 'node_modules/kavka'), 25)
  assertSize(join(clientFolder, 'node_modules'), 2)
  const fields = Object.keys(manifestOf(clientFolder, 'kafkajs'))
  assert.doesNotMatch(fields.join('\n'), /^(scripts|bin)$|dependencies/im)
  assert.doesNotMatch(readdirSync(clientFolder, { recursive: true }).join('\n'), /\.(node|gyp)$/m)
}

function assertSize(directory: string, megabytesMax: number): void {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
  const bytes = files.reduce((sum, { parentPath, name }) => sum + statSync(join(parentPath, name)).size, 0)
  if (bytes > megabytesMax * 1e6) throw new Error(`${directory} has ${bytes} bytes; the limit is ${megabytesMax} MB`)
}

export function tryStackTrace(folder: string, specifier: string, root: string): void {
  const program = `try { new (require('${specifier}').Kafka)({ brokers: [] }).consumer({}) } catch ({ stack }) { console.log(stack) }`
  assert.match(command(folder, 'node -', {}, program), /at createConsumer /)
  const source = readFileSync(join(root, 'packages/libraries/client-api/src/kafka.ts'), 'utf8')
  const line = source.split('\n').findIndex((text) => text.includes('createConsumer(')) + 1
  assert.match(command(folder, 'node --enable-source-maps -', {}, program), new RegExp(`src.kafka\\.ts:${line}:`))
}

/** TypeScript 5 is the last version whose default for CommonJS is `node10`, which ignores `exports`. */
export function tryModuleResolutions(folder: string, clientFolder: string, root: string): void {
  const paths = Object.keys(manifestOf(folder, 'kavka')['exports']!).filter((path) => !path.endsWith('.json'))
  const files = [
    ...writeImports(
      folder,
      paths.map((path) => `kavka${path.slice(1)}`),
    ),
    ...writeImports(clientFolder, ['kafkajs']),
  ]
  const homeOfVersion5 = npmPackageHome('typescript-5.9.3', 'typescript@5.9.3')
  for (const [home, options] of [
    [homeOfVersion5, '--module commonjs --skipDefaultLibCheck'],
    [root, '--module node16'],
    [root, '--module nodenext'],
    [root, '--module preserve --moduleResolution bundler'],
  ]) {
    const usual = `--noEmit --strict --lib es2021 --types node --typeRoots ${root}/node_modules/@types`
    command(folder, `node ${home}/node_modules/typescript/bin/tsc ${usual} ${options} ${files.join(' ')}`)
  }
}

/** With `--strict`, an import without types is an error. */
function writeImports(folder: string, specifiers: readonly string[]): readonly string[] {
  const files = ['imports.cts', 'imports.mts'].map((name) => join(folder, name))
  const lines = specifiers.map((specifier, index) => `export * as module${index} from '${specifier}'`)
  for (const file of files) writeFileSync(file, lines.join('\n'))
  return files
}
