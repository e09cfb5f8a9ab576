/** Tests `kafka-storage format --add-scram`, which Kafka setup scripts run before the first start. */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { freePorts } from '@kavka/testkit'
import { kavkaCommand, NodeProcess } from '../../support/process/node-process.ts'

const folder = mkdtempSync(join(tmpdir(), 'kavka-first-users-'))
const propertiesFile = join(folder, 'server.properties')
afterAll(() => rmSync(folder, { recursive: true }))

function tool(
  name: string,
  ...args: readonly string[]
): { readonly status: number | null; readonly stdout: string; readonly stderr: string } {
  return spawnSync(process.execPath, [join(dirname(kavkaCommand), `kafka/${name}.cjs`), ...args], { encoding: 'utf8' })
}

const format = (user: string): ReturnType<typeof tool> =>
  tool('kafka-storage', 'format', '-t', '4L6g3nShT-eMCtK--X86sw', '-c', propertiesFile, '--add-scram', user)

test('only the user added at format time can authenticate', async () => {
  const [port] = await freePorts(1)
  writeFileSync(
    propertiesFile,
    [
      `listeners=CLIENTS://localhost:${port}`,
      'listener.security.protocol.map=CLIENTS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms=SCRAM-SHA-256',
      `log.dirs=${folder}/data`,
      'kavka.http.port=-1',
      '',
    ].join('\n'),
  )
  expect(format('SCRAM-SHA-256=[name=admin,password="a secret, with a comma"]')).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/already formatted[^]*SCRAM credentials for admin will be created/),
  })
  const node = new NodeProcess({ nodeId: 1, propertiesFile, logFile: join(folder, 'log') })
  const topicsAs = (password: string): ReturnType<typeof tool> => {
    const login = join(folder, 'login.properties')
    const module = 'org.apache.kafka.common.security.scram.ScramLoginModule'
    writeFileSync(
      login,
      `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\nsasl.jaas.config=${module} required username="admin" password="${password}";\n`,
    )
    return tool(
      'kafka-topics',
      '--bootstrap-server',
      `localhost:${port}`,
      '--command-config',
      login,
      '--create',
      '--topic',
      'orders',
    )
  }
  try {
    node.launch()
    await node.serving()
    expect(topicsAs('a secret, with a comma')).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('Created topic orders'),
    })
    expect(topicsAs('another secret').status).toBe(1)
    expect(format('SCRAM-SHA-256=[name=eve,password=x]').stdout).toContain('eve: the cluster already exists')
  } finally {
    await node.signal('SIGKILL')
  }
}, 60_000)

test.each([
  ['PLAIN=[name=a,password=b]', 'mechanism PLAIN is not supported'],
  ['SCRAM-SHA-256=[password=b]', "You must supply 'name'"],
  ['SCRAM-SHA-512=[name=a,password=b,iterations=1]', 'must be >= 4096'],
  ['SCRAM-SHA-512=[name=a,saltedpassword="YQ=="]', "You must supply 'salt'"],
  ['SCRAM-SHA-512=[name=a,password=canary,canary]', 'a value with a comma stands in quotes'],
])('rejects %s', (user, problem) => {
  const { status, stdout, stderr } = format(user)
  expect([status, stdout + stderr]).toEqual([1, expect.stringContaining(problem)])
  expect(stdout + stderr).not.toContain('canary')
})
