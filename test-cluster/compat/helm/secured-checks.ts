/** The value `security`: the generated Secrets, and real nodes that run with the rendered settings. */
import { spawn, spawnSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { get } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { freePorts } from '@kavka/testkit'
import { eventually } from '../../support/process/eventually.ts'
import { same } from '../check.ts'
import { objectOf, objectsIn } from './chart-objects.ts'
import type { ConfigMap, KubernetesObject, Secret, ServiceMonitor } from './chart-objects.ts'
import { helm, template } from './helm.ts'
import { withCopy } from './neighbor-checks.ts'

const KAVKA = fileURLToPath(new URL('../../../packages/kavka/bin/kavka.cjs', import.meta.url))
const MOUNT = '/etc/kavka/security'
const NAME = 'shop-kavka'
export const SECURED = '--set=security.enabled=true,metrics.serviceMonitor.enabled=true,console.enabled=true'

export async function checkSecuredUpgrades(): Promise<void> {
  const installed = await objectsIn(template('shop', SECURED).text)
  const after = async (...values: string[]): Promise<Record<string, string>> =>
    filesOf(await objectsIn(upgrade(installed, SECURED, ...values)))
  const { 'node.pem': certificate, ...credentials } = filesOf(installed)
  same(await after(), filesOf(installed), 'the Secret after an upgrade')
  const { 'node.pem': renewed, ...kept } = await after('--set=security.hosts={kafka.example.com,192.0.2.1}')
  same([kept, renewed === certificate], [credentials, false], 'a new host changes only the certificate')
  const parsed = new X509Certificate(renewed!)
  same(
    [
      parsed.verify(new X509Certificate(credentials['authority.pem']!).publicKey),
      parsed.checkIP('192.0.2.1') !== undefined,
      ...['kafka.example.com', `${NAME}-7.${NAME}-nodes.default.svc.cluster.local`].map(
        (host) => parsed.checkHost(host) !== undefined,
      ),
    ],
    [true, true, true, true],
    'the issuer and the hosts of the new certificate',
  )
  const aged = JSON.stringify(installed).replace(/("kavka\/issued":)"\d+"/, '$1"1"')
  const later = filesOf(await objectsIn(upgrade(JSON.parse(aged) as KubernetesObject[], SECURED)))
  same(later['node.pem'] === certificate, false, 'an old certificate is kept')
  const open = await objectsIn(template('shop').text)
  const withoutCa = installed.filter(({ metadata }) => metadata.name !== `${NAME}-ca`)
  for (const [text, words] of [
    [upgrade(installed), 'security.enabled is not set'],
    [upgrade(installed, SECURED, '--set=security.transition=true'), 'would open this secured release'],
    [upgrade(open, SECURED), 'Upgrade with security.transition=true first'],
    [upgrade(open, SECURED, '--set=security.transition=true'), 'kavka.security.transition=true'],
    [upgrade(withoutCa, SECURED), `${NAME}-ca is missing`],
    [upgrade(installed, SECURED), `name: ${NAME}-validate`],
    [upgrade(installed, '--set=security.enabled=false'), 'PLAINTEXT:PLAINTEXT'],
  ] as const)
    same(text.includes(words), true, `Helm prints "${words}": ${text.slice(0, 500)}`)
}

/** Only the addresses and the paths differ from those in a pod. */
export async function checkSecuredNodes(): Promise<void> {
  const objects = await objectsIn(template('shop', SECURED).text)
  const directory = mkdtempSync(join(tmpdir(), 'kavka-chart-'))
  const files = filesOf(objects)
  const properties = objectOf<ConfigMap>(objects, 'ConfigMap', NAME).data['server.properties']!
  for (const [name, text] of Object.entries({ ...files, 'server.properties': properties }))
    writeFileSync(join(directory, name), text.replaceAll(MOUNT, directory))
  const ports = await freePorts(9)
  const voters = [0, 1, 2].map((id) => `${id}@localhost:${ports[3 + id]}`).join()
  const nodes = [0, 1, 2].map((id) => {
    const overrides = [
      `node.id=${id}`,
      `controller.quorum.voters=${voters}`,
      `listeners=PLAINTEXT://127.0.0.1:${ports[id]},CONTROLLER://127.0.0.1:${ports[3 + id]}`,
      `kavka.http.port=${ports[6 + id]}`,
      `log.dirs=${join(directory, `data-${id}`)}`,
    ].flatMap((one) => ['--override', one])
    const server = [KAVKA, 'server', join(directory, 'server.properties'), ...overrides]
    const env = { ...process.env, KAFKA_LOG4J_ROOT_LOGLEVEL: 'ERROR' }
    const node = spawn(process.execPath, server, { env, stdio: ['ignore', 'ignore', 'inherit'] })
    return { node, exited: once(node, 'exit') }
  })
  try {
    await checkScrapes(objects, ports.slice(6))
    checkClients(directory, `localhost:${ports[0]}`)
  } finally {
    for (const { node } of nodes) node.kill('SIGKILL')
    await Promise.all(nodes.map(({ exited }) => exited))
    rmSync(directory, { recursive: true })
  }
}

async function checkScrapes(objects: readonly KubernetesObject[], ports: readonly number[]): Promise<void> {
  const files = filesOf(objects)
  const { tlsConfig, basicAuth } = objectOf<ServiceMonitor>(objects, 'ServiceMonitor', NAME).spec.endpoints[0]!
  const tls = { ca: files[tlsConfig.ca.secret.key], servername: tlsConfig.serverName }
  const scraper = `${files[basicAuth.username.key]}:${files[basicAuth.password.key]}`
  for (const port of ports) {
    const status = (path: string, auth: string | null = null): Promise<number | undefined> =>
      new Promise((resolve, reject) => {
        const options = { ...tls, host: '127.0.0.1', port, path, auth, agent: false }
        get(options, (response) => resolve(response.resume().statusCode)).on('error', reject)
      })
    await eventually(async () => (await status('/readyz')) === 200, { what: 'the node is ready', everyMs: 250 })
    same(
      await Promise.all(['/healthz', '/metrics', '/api/v1/topics'].map((path) => status(path))),
      [200, 401, 401],
      'liveness, metrics and topics without credentials',
    )
    same([await status('/metrics', scraper), await status('/api/v1/topics', scraper)], [200, 401], 'as the scraper')
  }
}

function checkClients(directory: string, brokers: string): void {
  const run = (user: string, ...args: string[]): string => {
    const connection = ['--brokers', brokers, '--command-config', join(directory, `${user}.properties`)]
    const { status, stdout, stderr } = spawnSync(process.execPath, [KAVKA, ...args, ...connection], {
      encoding: 'utf8',
      input: 'password-of-ada\n',
    })
    same(status, 0, `kavka ${args.join(' ')}: ${stderr}`)
    return stdout
  }
  run('admin', 'topic', 'create', 'orders')
  run('admin', 'produce', 'orders', 'record')
  run('admin', 'user', 'create', 'ada')
  run('admin', 'user', 'create', 'shop')
  run('admin', 'acl', 'create', 'shop', '--producer', '--topic', 'orders')
  const admin = readFileSync(join(directory, 'admin.properties'), 'utf8')
  writeFileSync(
    join(directory, 'ada.properties'),
    admin.replace(/username=.*/, 'username="ada" password="password-of-ada";'),
  )
  same(
    ['admin', 'ada'].map((user) => run(user, 'topic', 'list').includes('orders')),
    [true, false],
    'the administrator and a user without ACLs see the topic',
  )
}

/** Returns the decoded keys of the generated Secret. */
function filesOf(objects: readonly KubernetesObject[]): Record<string, string> {
  const { data } = objectOf<Secret>(objects, 'Secret', `${NAME}-security`)
  return Object.fromEntries(Object.entries(data).map(([name, text]) => [name, Buffer.from(text, 'base64').toString()]))
}

/** `lookup` needs a cluster, so a copy of the chart takes the installed objects from its values. */
function upgrade(installed: readonly KubernetesObject[], ...values: string[]): string {
  return withCopy('.', (directory) => {
    for (const file of ['security.yaml', '_secured.tpl'].map((name) => join(directory, 'templates', name))) {
      const lookup = /lookup "v1" "\w+" \.Release\.Namespace (\([^()]*\))/g
      writeFileSync(file, readFileSync(file, 'utf8').replaceAll(lookup, '(get .Values.global $1 | default dict)'))
    }
    const found = installed.filter(({ kind }) => kind === 'Secret' || kind === 'ConfigMap')
    const file = join(directory, 'installed.json')
    writeFileSync(file, JSON.stringify({ global: Object.fromEntries(found.map((one) => [one.metadata.name, one])) }))
    return helm('template', 'shop', directory, '--kube-version=1.31.0', `--values=${file}`, ...values).text
  })
}
