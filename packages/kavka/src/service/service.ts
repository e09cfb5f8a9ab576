/** Installs and removes the systemd service of a node. */
import { existsSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { makeDirectory } from '@kavka/kernel'
import { UsageError } from '../usage-error.ts'
import { FIRST_PROPERTIES, SERVICE_PROPERTIES_FILE } from './first-properties.ts'
import { checkReach, ensureUser, giveDirectories, prepareBucket, requireSystemd, systemctl } from './service-host.ts'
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

export function installService(options: ServiceOptions): string {
  requireSystemd()
  const file = fileOf(options)
  if (options.file === null && !existsSync(file)) {
    makeDirectory(dirname(file))
    writeFileSync(file, FIRST_PROPERTIES)
  }
  const unit = unitFor(options, pathsOf(options))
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

export function uninstallService({ name }: ServiceOptions): string {
  requireSystemd()
  if (!existsSync(unitFile(name)))
    throw new UsageError(`kavka: ${unitFile(name)} does not exist; use --name to select the service to remove`)
  systemctl('disable', '--now', name)
  rmSync(unitFile(name))
  systemctl('daemon-reload')
  return `Removed ${name}.service. Its settings and data were kept.\n`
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
