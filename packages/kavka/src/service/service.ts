/** Installs and removes the systemd service of a node. */
import { existsSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { makeDirectory } from '@kavka/kernel'
import type { Effect, Refusal } from '@kavka/operations'
import { removed, written } from '../session/local-change.ts'
import type { LocalChange } from '../session/local-change.ts'
import { UsageError } from '../usage-error.ts'
import { FIRST_PROPERTIES, SERVICE_PROPERTIES_FILE } from './first-properties.ts'
import {
  checkReach,
  ensureUser,
  giveDirectories,
  prepareBucket,
  systemctl,
  systemdProblem,
  userNamed,
} from './service-host.ts'
import { parseEnvironmentFile, servicePathsOf } from './service-paths.ts'
import type { ServicePaths } from './service-paths.ts'
import { textOfUnit } from './service-unit.ts'
import type { ServiceUnit } from './service-unit.ts'

export interface ServiceOptions {
  readonly file: string | null
  readonly name: string
  readonly user: string
}

const FIRST_PATHS: ServicePaths = { dataDirectories: ['/var/lib/kavka'], bucketDirectory: null, readFiles: [] }

export function unitTextFor(options: ServiceOptions): string {
  return textOfUnit(unitFor(options, existsSync(fileOf(options)) ? pathsOf(options) : FIRST_PATHS))
}

/** The result is the text for the user. */
export function installService(options: ServiceOptions): LocalChange<string> {
  const { name, user } = options
  const file = fileOf(options)
  const isFirst = options.file === null && !existsSync(file)
  const unit = unitFor(options, isFirst ? FIRST_PATHS : pathsOf(options))
  const directories = unit.dataDirectories.join(', ')
  const newUser: Effect = { kind: 'creates', text: `Creates the system user ${user}.` }
  const bucket: Effect = { kind: 'creates', text: `Creates the bucket directory ${unit.bucketDirectory}.` }
  return {
    files: [
      ...(isFirst ? [written(file, 'the settings of a single node')] : []),
      written(unitFile(name), `the unit that runs ${file} as user ${user}`),
    ],
    effects: [
      ...(userNamed(user) === null ? [newUser] : []),
      ...(unit.bucketDirectory === null || existsSync(unit.bucketDirectory) ? [] : [bucket]),
      { kind: 'changes', text: `Makes ${user} the owner of ${directories}, and creates them if they are missing.` },
      { kind: 'changes', text: `Enables ${name}.service, and starts or restarts it.` },
    ],
    refusals: hostRefusals(),
    apply() {
      if (!isFirst) return install(options, unit)
      makeDirectory(dirname(file))
      writeFileSync(file, FIRST_PROPERTIES)
      return install(options, unitFor(options, pathsOf(options)))
    },
  }
}

function hostRefusals(): readonly Refusal[] {
  const text = systemdProblem()
  return text === null ? [] : [{ code: 'INVALID_REQUEST', text }]
}

function install(options: ServiceOptions, unit: ServiceUnit): string {
  const file = unit.propertiesFile
  const user = ensureUser(options.user)
  checkReach(options.user, user, unit)
  if (unit.bucketDirectory !== null) prepareBucket(unit.bucketDirectory, options.user, user)
  giveDirectories(unit.dataDirectories, user)
  writeFileSync(unitFile(options.name), textOfUnit(unit))
  systemctl('daemon-reload')
  systemctl('enable', options.name)
  systemctl('restart', options.name)
  return `${options.name}.service is running with ${file} and starts at boot.

  systemctl status ${options.name}          show the status
  journalctl -u ${options.name} -f          follow the log
  systemctl restart ${options.name}         apply changes to ${file}

After you change a path in that file, run this command again, so that the service can use the path.
`
}

export function uninstallService({ name }: ServiceOptions): LocalChange<string> {
  if (!existsSync(unitFile(name)))
    throw new UsageError(`kavka: ${unitFile(name)} does not exist; use --name to select the service to remove`)
  return {
    files: [removed(unitFile(name), 'the unit; the settings and the data are kept')],
    effects: [{ kind: 'affects', text: `Stops and disables ${name}.service.` }],
    refusals: hostRefusals(),
    apply() {
      systemctl('disable', '--now', name)
      rmSync(unitFile(name))
      systemctl('daemon-reload')
      return `Removed ${name}.service. Its settings and data were kept.\n`
    },
  }
}

function unitFor({ name, user, ...options }: ServiceOptions, paths: ServicePaths): ServiceUnit {
  const kavkaProgram = realpathSync(process.argv[1]!)
  if (kavkaProgram.includes('/_npx/'))
    throw new UsageError(
      'kavka: cannot install a service from the temporary npx cache: install Kavka first, with npm install --global and the path of its package',
    )
  return { name, user, nodeProgram: process.execPath, kavkaProgram, propertiesFile: fileOf(options), ...paths }
}

function pathsOf(options: ServiceOptions): ServicePaths {
  return servicePathsOf(fileOf(options), variablesIn(`/etc/default/${options.name}`))
}

/** The file is optional, and `--print` may run as a user who cannot read it. */
function variablesIn(file: string): Record<string, string> {
  try {
    return parseEnvironmentFile(readFileSync(file, 'utf8'))
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code !== 'ENOENT') process.stderr.write(`kavka: cannot read ${file} (${code}), so the unit ignores its paths\n`)
    return {}
  }
}

function fileOf({ file }: Pick<ServiceOptions, 'file'>): string {
  return resolve(file ?? SERVICE_PROPERTIES_FILE)
}

function unitFile(name: string): string {
  return `/etc/systemd/system/${name}.service`
}
