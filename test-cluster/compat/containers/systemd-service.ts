import { eventually } from '../../support/process/eventually.ts'
import { same } from '../check.ts'
import { ask, podman } from './container-engine.ts'
import { buildMachineImage } from './images.ts'

const FILE = '/etc/kavka/server.properties'

/** Installs Kavka as a systemd service in a container. */
export async function systemdService(): Promise<void> {
  podman(
    'run',
    '--detach',
    '--name',
    'machine',
    '--systemd',
    'always',
    '--cap-add',
    'SYS_ADMIN',
    '--security-opt',
    'seccomp=unconfined',
    '--no-healthcheck',
    buildMachineImage(),
  )
  await eventually(() => succeeds('systemctl', 'is-system-running'), {
    what: 'systemd runs',
    withinMs: 60_000,
    everyMs: 250,
  })
  inMachine('kavka', 'install-service')
  await ready()
  same(inMachine('stat', '--format', '%U', '/var/lib/kavka'), 'kavka', 'owner of the data')
  same(inMachine('systemctl', 'is-enabled', 'kavka'), 'enabled', 'it starts with the machine')
  inMachine('systemctl', 'kill', '--signal', 'KILL', 'kavka')
  await eventually(() => property('NRestarts') === '1', { what: 'systemd starts it again', everyMs: 250 })
  await ready()
  inMachine('systemctl', 'stop', 'kavka')
  same([property('Result'), property('ExecMainStatus')], ['success', '0'], 'how it ended')
  await runTwoProcesses()
  inMachine('kavka', 'install-service', '--uninstall')
  same(succeeds('systemctl', 'cat', 'kavka'), false, 'the service is gone')
  same(succeeds('test', '-s', FILE), true, 'its settings stay')
}

/** The unit's sandbox must allow the child processes, and its stop signal must end all of them cleanly. */
async function runTwoProcesses(): Promise<void> {
  inMachine('sh', '-c', `echo kavka.processes=2 >> ${FILE}`)
  inMachine('systemctl', 'start', 'kavka')
  await ready()
  const brokers = JSON.parse(inMachine('kavka', 'broker', 'list', '--json')) as unknown[]
  same(brokers.length, 2, 'brokers')
  inMachine('systemctl', 'stop', 'kavka')
  same([property('Result'), property('ExecMainStatus')], ['success', '0'], 'the result with two processes')
  const markers = inMachine('find', '/var/lib/kavka', '-name', '.kafka_cleanshutdown')
  same(markers.split('\n').length, 2, `clean shutdown markers: ${markers}`)
}

function ready(): Promise<unknown> {
  return eventually(() => succeeds('kavka', 'healthcheck', FILE), {
    what: 'the node is ready',
    withinMs: 60_000,
    everyMs: 500,
  })
}

function property(name: string): string {
  return inMachine('systemctl', 'show', '--property', name, '--value', 'kavka')
}

function inMachine(...command: string[]): string {
  return podman('exec', 'machine', ...command).trim()
}

function succeeds(...command: string[]): boolean {
  return ask('podman', 'exec', 'machine', ...command).status === 0
}
