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
  await useConfiguredPaths()
  await runTwoProcesses()
  inMachine('kavka', 'install-service', '--uninstall')
  same(succeeds('systemctl', 'cat', 'kavka'), false, 'the service is gone')
  same(succeeds('test', '-s', FILE), true, 'its settings stay')
}

/** A second disk, a bucket that a variable names, and a file in a home directory. Then the disk is missing. */
async function useConfiguredPaths(): Promise<void> {
  const variables = [
    'KAFKA_LOG_DIRS=/var/lib/kavka,/mnt/disk2/kavka',
    'KAFKA_KAVKA_BUCKET_URL=/srv/shared/bucket',
    'KAFKA_CONFIG_PROVIDERS=file',
    'KAFKA_CONFIG_PROVIDERS_FILE_CLASS=org.apache.kafka.common.config.provider.FileConfigProvider',
    'KAFKA_NUM_PARTITIONS=${file:/home/values:count}',
  ]
  inMachine('sh', '-c', 'printf "%s\\n" "$@" >/etc/default/kavka', '-', ...variables)
  inMachine('sh', '-ec', 'mkdir /mnt/disk2; mount -t tmpfs disk2 /mnt/disk2; umask 077; echo count=2 >/home/values')
  const { stderr } = ask('podman', 'exec', 'machine', 'kavka', 'install-service')
  same(stderr.includes('cannot read /home/values'), true, `an unreadable file is rejected: ${stderr}`)
  inMachine('chmod', 'a+r', '/home/values')
  inMachine('kavka', 'install-service')
  await ready()
  inMachine('test', '-s', '/mnt/disk2/kavka/meta.properties')
  inMachine('runuser', '-u', 'kavka', '--', 'touch', `/proc/${property('MainPID')}/root/srv/shared/bucket/written`)
  inMachine('sh', '-ec', 'systemctl stop kavka; umount /mnt/disk2; systemctl start kavka')
  await ready()
  inMachine('kavka', 'topic', 'create', 'on-the-first-disk')
  inMachine('kavka', 'produce', 'on-the-first-disk', 'record')
  inMachine('sh', '-ec', 'systemctl stop kavka; rm /etc/default/kavka')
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
