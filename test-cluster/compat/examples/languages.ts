/** Installs the client of each language in the manual, and turns an example into a command. */
import { execFileSync } from 'node:child_process'
import { copyFileSync, existsSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { kafkaClasspath, toolFlags } from '../../support/apache-kafka/kafka-tools.ts'
import { ensureDebianPackages } from '../debian.ts'
import { cacheDirectory } from '../npm-package.ts'
import { pythonWith } from '../python-environment.ts'

export type CommandLine = readonly [command: string, ...args: string[]]

export interface Language {
  readonly name: string
  /** The tag of its code blocks. */
  readonly fence: string
  /** `directory` is empty, and the caller deletes it. */
  build(code: string, directory: string): CommandLine
}

export const nodeJs: Language = {
  name: 'Node.js',
  fence: 'js',
  build: (code, directory) => {
    symlinkSync(join(import.meta.dirname, '../../../node_modules'), join(directory, 'node_modules'))
    return [process.execPath, save(code, directory, 'main.mjs')]
  },
}

export const otherLanguages: readonly Language[] = [
  {
    name: 'Python',
    fence: 'python',
    build: (code, directory) => [pythonWith('confluent-kafka'), save(code, directory, 'main.py')],
  },
  {
    name: 'PHP',
    fence: 'php',
    build: (code, directory) => ['php', '-d', `extension=${phpExtension()}`, save(code, directory, 'main.php')],
  },
  {
    name: 'Java',
    fence: 'java',
    build: (code, directory) => ['java', ...toolFlags, '-cp', kafkaClasspath(), save(code, directory, 'Main.java')],
  },
  {
    name: 'Go',
    fence: 'go',
    build: (code, directory) => {
      for (const file of ['go.mod', 'go.sum'])
        copyFileSync(join(import.meta.dirname, '../consumer-groups/franz-go', file), join(directory, file))
      run(['go', 'build', '-o', 'main', save(code, directory, 'main.go')], directory)
      return [join(directory, 'main')]
    },
  },
]

/** Debian has no package of php-rdkafka. `PHP_RDKAFKA_REPOSITORY` selects a mirror of its sources. */
export function phpExtension(): string {
  const version = '6.0.4'
  const sources = cacheDirectory(`php-rdkafka-${version}`)
  const extension = join(sources, 'modules/rdkafka.so')
  if (existsSync(extension)) return extension
  ensureDebianPackages(
    ['php-cli', 'php-dev', 'librdkafka-dev', 'make'],
    ['sh', '-c', 'phpize --version && make --version && pkg-config rdkafka'],
  )
  const repository = process.env['PHP_RDKAFKA_REPOSITORY'] ?? 'https://github.com/arnaud-lb/php-rdkafka'
  rmSync(sources, { recursive: true, force: true })
  run(['git', 'clone', '--quiet', '--branch', version, repository, sources])
  run(['sh', '-c', 'phpize && ./configure CFLAGS=-O0 && make'], sources)
  return extension
}

function save(code: string, directory: string, name: string): string {
  const path = join(directory, name)
  writeFileSync(path, code)
  return path
}

function run([command, ...args]: CommandLine, cwd = '.'): void {
  execFileSync(command, args, { cwd, stdio: ['ignore', 'ignore', 'pipe'], encoding: 'utf8' })
}
