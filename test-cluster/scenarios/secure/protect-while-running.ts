/** Takes a cluster with only TLS and SASL to ACLs, HTTPS and protected metrics under load, following the manual. */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { get as getPlain } from 'node:http'
import type { IncomingMessage } from 'node:http'
import { get as getSecurely } from 'node:https'
import { join } from 'node:path'
import { loadClientConfig, readPropertiesFile, securityOf } from '@kavka/client'
import type { Verdict } from '../../support/load/verdict.ts'
import { WriteLoad } from '../../support/load/write-load.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { buildOf } from '../../support/process/released-build.ts'
import { administratorFileOf, secureCluster } from '../../support/process/secure-cluster.ts'
import { restartEach } from './restart-each.ts'

export interface ProtectionReport {
  readonly verdict: Verdict
  /** The checks with an unexpected result. */
  readonly wrong: readonly string[]
}

/** Version 0.7.0, whose `kavka secure` enables only TLS and SASL. */
const RELEASE = '366f0049'
const TOPIC = 'orders'
const PASSWORD = 'password-of-the-shop'

export async function protectWhileRunning(log: (line: string) => void): Promise<ProtectionReport> {
  const released = buildOf(RELEASE, log)
  const cluster = await ProcessCluster.create({ properties: { 'kavka.http.host': '0.0.0.0' } })
  const adminFile = administratorFileOf(cluster)
  const kavka = (line: string, input = ''): unknown =>
    execFileSync(process.execPath, [kavkaCommand, ...line.split(' '), '--command-config', adminFile], { input })
  const wrong: string[] = []
  const expectMetrics = async (step: string, expected: string): Promise<void> => {
    const statuses = (await metricsStatusesOf(cluster)).join(' ')
    log(`${step}: /metrics over HTTP, over HTTPS, and with the credential: ${statuses}`)
    if (statuses !== expected) wrong.push(`${step}: /metrics returned ${statuses}`)
  }
  try {
    execFileSync(process.execPath, [released, 'secure', cluster.directory])
    for (const node of cluster.nodes) node.command = released
    await cluster.startAll()
    kavka('user create shop', `${PASSWORD}\n`)
    const login = `ScramLoginModule required username="shop" password="${PASSWORD}";`
    const security = securityOf(loadClientConfig({ ...readPropertiesFile(adminFile), 'sasl.jaas.config': login }))
    const load = await WriteLoad.start({ bootstrap: cluster.bootstrap, topic: TOPIC, partitions: 3, security })
    for (const node of cluster.nodes) node.command = kavkaCommand
    await restartEach(cluster, load, TOPIC, log)

    secureCluster(cluster, '--acls', '--http-tls', '--metrics-auth', '--transition')
    await restartEach(cluster, load, TOPIC, log)
    await expectMetrics('transition', '200 200 200')
    kavka(`acl create shop --operation all --topic ${TOPIC}`)

    secureCluster(cluster)
    await restartEach(cluster, load, TOPIC, log)
    await expectMetrics('closed', 'failed 401 200')
    await load.client.createTopic('forbidden', { partitions: 1, replicationFactor: 1 }).then(
      () => wrong.push('a user created a topic without an ACL'),
      (error: Error) => log(`without an ACL: ${error.message}`),
    )
    await load.stop()
    if (load.errorCount('TOPIC_AUTHORIZATION_FAILED') > 0) wrong.push('writes were denied')
    return { verdict: await load.verify(), wrong }
  } catch (error) {
    const logs = cluster.nodes.map((node) => `--- node ${node.nodeId}\n${node.log().slice(-3000)}`)
    throw new Error(`${String(error)}\n${logs.join('\n')}`, { cause: error })
  } finally {
    await cluster.dispose()
  }
}

function metricsStatusesOf({ directory, ports }: ProcessCluster): Promise<readonly (number | 'failed')[]> {
  const read = (name: string): string => readFileSync(join(directory, 'security', name), 'utf8')
  const [, name, password] = /username: (\S+)\s+password: "(.+)"/.exec(read('prometheus.yaml'))!
  const target = { host: '127.0.0.1', port: ports[0]!.http, path: '/metrics', ca: read('authority.pem') }
  const requests = [getPlain(target), getSecurely(target), getSecurely({ ...target, auth: `${name}:${password}` })]
  return Promise.all(
    requests.map((request) =>
      once(request, 'response').then(
        ([response]) => (response as IncomingMessage).resume().statusCode!,
        () => 'failed' as const,
      ),
    ),
  )
}
