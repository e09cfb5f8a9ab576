import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { listeningPorts } from '../../support/process/listening-ports.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

const tokensCommand = join(dirname(kavkaCommand), 'kafka/kafka-delegation-tokens.cjs')

test('one command secures a cluster and explains how to connect', async () => {
  const cluster = await ProcessCluster.create({ nodes: 1 })
  const kavka = (...args: readonly string[]): string =>
    execFileSync(process.execPath, [kavkaCommand, ...args], { encoding: 'utf8' })
  try {
    const said = kavka('secure', cluster.directory)
    expect(said).toMatch(/sasl.mechanism=SCRAM-SHA-512[^]*new Kafka\(/)
    expect(said).toMatch(/prometheus --config.file=\S+security\/prometheus.yaml/)
    await cluster.startAll()
    expect(listeningPorts(cluster.node(1).pid)).toEqual(portsNamedIn(cluster.node(1).propertiesFile))
    const login = ['--command-config', join(cluster.directory, 'security/admin.properties')]
    expect(kavka('produce', 'orders', 'paid', '--create', ...login)).toContain('Wrote 1 record')
    expect(kavka('consume', 'orders', '--group', 'shop', '--end', ...login)).toBe('paid\n')
    expect(kavka('doctor', ...login)).toContain('Clients can reach every node from these bootstrap addresses.')
    const tokens = (...args: readonly string[]): string =>
      execFileSync(process.execPath, [tokensCommand, '--bootstrap-server', cluster.bootstrap, ...login, ...args], {
        encoding: 'utf8',
      })
    const [, id = ''] = /tokenId : (\S+)/.exec(tokens('--create', '--max-life-time-period', '-1')) ?? []
    expect(tokens('--describe')).toMatch(new RegExp(`number of tokens : 1[^]*${id} .* User:admin `))
    const { status, stdout } = spawnSync(process.execPath, [kavkaCommand, 'doctor', '--brokers', cluster.bootstrap], {
      encoding: 'utf8',
    })
    expect([status, stdout]).toEqual([
      1,
      expect.stringContaining('the listener may require security.protocol=SSL or SASL_SSL'),
    ])
    const log = cluster.node(1).log()
    for (const secret of secretsIn(kavka, login)) expect(log).not.toContain(secret)
  } finally {
    await cluster.dispose()
  }
}, 60_000)

function portsNamedIn(propertiesFile: string): readonly number[] {
  const lines = readFileSync(propertiesFile, 'utf8')
    .split('\n')
    .filter((line) => /^(listeners|kavka\.http\.port)=/.test(line))
  return lines
    .flatMap((line) => Array.from(line.matchAll(/[:=](\d+)/g), ([, port]) => Number(port)))
    .toSorted((one, other) => one - other)
}

/** Returns the secrets that must appear only in the configuration files. */
function secretsIn(kavka: (...args: readonly string[]) => string, login: readonly string[]): readonly string[] {
  const described = kavka('config', 'list', 'broker', '1', ...login)
  expect(described).toContain('ssl.keystore.location')
  expect(described).not.toMatch(/ScramLoginModule/)
  const file = readFileSync(login[1]!, 'utf8')
  return [/password="([^"]+)"/.exec(file)![1]!]
}
