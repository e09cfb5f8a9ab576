/** Secures the running cluster with the commands in docs/start/containers.md, and uses it from the host. */
import { spawnSync } from 'node:child_process'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { same } from '../../compat/check.ts'
import { untilHealthy } from '../../compat/containers/container-engine.ts'
import { buildPrometheusImage, IMAGE } from '../../compat/containers/images.ts'
import { OUR_BROKERS } from '../../compat/containers/our-compose-file.ts'
import { example } from '../../compat/kubernetes/manual-examples.ts'
import { KAVKA } from '../../compat/kubernetes/release.ts'
import { installPrometheus, prometheusProgram } from '../../compat/prometheus/prometheus-programs.ts'
import { eventually } from '../../support/process/eventually.ts'
import { repository } from '../../support/process/released-build.ts'
import { expectWords } from '../kubernetes/expect-words.ts'
import { dockerCompose } from './compose-cluster.ts'
import type { ComposeCluster } from './compose-cluster.ts'

const PASSWORD = 'password-of-shop'
const SHOP = `security.protocol=SASL_SSL
ssl.truststore.location=authority.pem
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=ScramLoginModule required username="shop" password="${PASSWORD}";
`

export async function followSecurityGuide(cluster: ComposeCluster): Promise<void> {
  const guide = example('Secure the Compose cluster', 'sh', 'containers.md')
  const variables = guide.match(/^(export )?\w+=.*/gm)!.join('\n')
  const run = (commands: string): string => shell(cluster, `${variables}\n${commands}`)
  const kavka = (args: string): string =>
    run(`"${process.execPath}" "${KAVKA}" ${args} --brokers localhost:${cluster.ports[0]}`)
  const failure = (args: string): string => {
    try {
      return `succeeded: ${kavka(args)}`
    } catch (error) {
      return String(error)
    }
  }
  const stored = (): string => run(`docker compose exec kafka-2 kavka consume orders --end --format %v $admin`)
  copyDeployment(cluster.cwd)
  kavka('topic create orders --partitions 1')
  kavka('produce orders open')

  shell(cluster, guide)
  writeFileSync(join(cluster.cwd, 'shop.properties'), SHOP)
  kavka('produce orders secured --command-config shop.properties')
  same(stored(), 'open\nsecured\n', 'the records')
  expectWords(failure('topic list'), 'may require security.protocol')
  expectWords(failure('consume orders --end --command-config shop.properties'), 'TOPIC_AUTHORIZATION_FAILED')
  await checkHttpPorts(run)

  // The second run of `kavka secure` must keep the CA and the passwords.
  run('docker compose down\ndocker compose up --detach')
  run('docker compose exec kafka-1 kavka cluster health --wait $admin')
  kavka('produce orders restarted --command-config shop.properties')
  same(stored(), 'open\nsecured\nrestarted\n', 'the records after a restart')
}

async function checkHttpPorts(run: (commands: string) => string): Promise<void> {
  const portOf = (service: string, port: number): string =>
    run(`docker compose port ${service} ${port}`).trim().split(':').at(-1)!
  const curl = "curl --silent --noproxy '*' --cacert authority.pem"
  const [, password] = /password="(.+)"/.exec(
    run('docker compose exec kafka-1 cat /etc/kavka/security/admin.properties'),
  )!
  for (const service of OUR_BROKERS) {
    await untilHealthy(run(`docker compose ps --quiet ${service}`).trim())
    const url = `https://localhost:${portOf(service, 8080)}`
    const status = (path: string, options = ''): string =>
      run(`${curl} --output /dev/null --write-out '%{http_code}' ${options} ${url}${path}`)
    const paths = ['/api/v1/topics', '/subjects', '/topics']
    same(
      ['/metrics', ...paths].map((path) => status(path)),
      ['401', '401', '401', '401'],
      `${service} without credentials`,
    )
    same(
      paths.map((path) => status(path, `--user 'admin:${password}'`)),
      ['200', '200', '200'],
      `${service} as admin`,
    )
  }
  const query = `${curl} 'http://localhost:${portOf('prometheus', 9090)}/api/v1/query?query=sum(up)'`
  await eventually(() => run(query).includes('"3"'), {
    what: 'Prometheus scrapes three nodes',
    withinMs: 60_000,
    everyMs: 1_000,
  })
}

/** Only the images and the host's ports differ from deploy/. Grafana has no image here, so a profile disables it. */
function copyDeployment(cwd: string): void {
  const deploy = join(cwd, 'deploy')
  cpSync(join(repository, 'deploy'), deploy, { recursive: true })
  installPrometheus(3)
  const base = readFileSync(join(cwd, 'compose.yaml'), 'utf8')
    .replace(/prom\/prometheus:\S+/, buildPrometheusImage(prometheusProgram(3, 'prometheus')))
    .replace(':9090:9090', '::9090')
    .replace('  grafana:\n', '$&    profiles: [unused]\n')
  writeFileSync(join(deploy, 'compose.yaml'), base)
  const overlay = join(deploy, 'compose.secure.yaml')
  writeFileSync(overlay, readFileSync(overlay, 'utf8').replace('image: kavka', `image: ${IMAGE}`))
}

/** Returns the standard output. Every `docker compose` finds the new user's password on its standard input. */
function shell({ cwd, env }: ComposeCluster, commands: string): string {
  const docker = `docker() { "${dockerCompose()}" "\${@:2}" <<<${PASSWORD}; }`
  const { status, stdout, stderr } = spawnSync('bash', ['-ec', `${docker}\n${commands}`], {
    cwd,
    env,
    encoding: 'utf8',
  })
  if (status !== 0) throw new Error(`${commands}\nexit ${status}\n${stdout}${stderr}`)
  return stdout
}
