/** Grows a secured node to three and rotates all its credentials under write load, following the manual. */
import { execFile } from 'node:child_process'
import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { loadClientConfig, readPropertiesFile, securityOf } from '@kavka/client'
import type { ConnectionSecurity } from '@kavka/client'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand, NodeProcess } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { restartEach } from './restart-each.ts'
import type { Verdict } from '../../support/load/verdict.ts'
import { WriteLoad } from '../../support/load/write-load.ts'

export interface RotationReport {
  readonly verdict: Verdict
  /** The steps that should have been rejected but succeeded. */
  readonly accepted: readonly string[]
}

const TOPIC = 'orders'
const NEW_HOSTS = ['127.0.0.2', '127.0.0.3']

export async function rotateWhileRunning(log: (line: string) => void): Promise<RotationReport> {
  const cluster = await ProcessCluster.create({ nodes: 1 })
  const { directory } = cluster
  const [adminFile, oldAdminFile] = [join(directory, 'security', 'admin.properties'), join(directory, 'admin.old')]
  const accepted: string[] = []
  const mustFail = (what: string, ...words: readonly string[]): Promise<unknown> =>
    kavka(...words).then(
      () => accepted.push(what),
      (error: { readonly stderr: string }) => log(`${what}: ${error.stderr.trim()}`),
    )
  try {
    await kavka('secure', directory, '--console')
    await cluster.startAll()
    await grow(cluster)
    // The client reads its trust store and password again after each step, as a restarted application would.
    const security = { ...securityIn(adminFile) }
    const load = await WriteLoad.start({ bootstrap: cluster.bootstrap, topic: TOPIC, partitions: 3, security })

    copyFileSync(adminFile, oldAdminFile)
    await kavka('rotate', 'admin-password', directory)
    Object.assign(security, securityIn(adminFile))
    for (const mechanism of ['SCRAM-SHA-256', 'SCRAM-SHA-512']) {
      const login = ['--command-config', oldAdminFile, '-X', `sasl.mechanism=${mechanism}`]
      await mustFail(`old password with ${mechanism}`, 'topic', 'list', ...login)
    }

    await kavka('rotate', 'ca', directory)
    Object.assign(security, securityIn(adminFile))
    await mustFail('CA finished before the switch', 'rotate', 'ca', directory, '--finish')
    await reloaded(cluster)
    await kavka('rotate', 'ca', directory, '--switch')
    const isFinished = (): Promise<boolean> =>
      kavka('rotate', 'ca', directory, '--finish').then(
        () => true,
        () => false,
      )
    await eventually(isFinished, { what: 'every node presents a certificate of the new CA' })
    Object.assign(security, securityIn(adminFile))

    await kavka('rotate', 'secret', directory)
    await mustFail('secret finished before the restart', 'rotate', 'secret', directory, '--finish')
    await restartEach(cluster, load, TOPIC, log)
    await kavka('rotate', 'secret', directory, '--finish')
    await restartEach(cluster, load, TOPIC, log)
    await load.stop()
    return { verdict: await load.verify(), accepted }
  } catch (error) {
    const logs = cluster.nodes.map((node) => `--- node ${node.nodeId}\n${node.log().slice(-3000)}`)
    throw new Error(`${String(error)}\n${logs.join('\n')}`, { cause: error })
  } finally {
    await cluster.dispose()
  }
}

async function grow(cluster: ProcessCluster): Promise<void> {
  const { directory } = cluster
  await kavka('cluster', 'grow', directory, ...NEW_HOSTS)
  for (const [index, host] of NEW_HOSTS.entries()) {
    const nodeId = index + 2
    const [propertiesFile, logFile] = ['properties', 'log'].map((suffix) => join(directory, `node-${nodeId}.${suffix}`))
    const node = new NodeProcess({ nodeId, propertiesFile: propertiesFile!, logFile: logFile! })
    cluster.nodes.push(node)
    cluster.ports.push({ ...cluster.ports[0]!, host })
    node.launch()
  }
  await Promise.all(cluster.nodes.map((node) => node.serving()))
  await kavka('cluster', 'grow', directory, '--finish', '--yes')
}

/** Resolves when every node has loaded the trust store with both CAs. */
function reloaded({ nodes }: ProcessCluster): Promise<unknown> {
  return eventually(() => nodes.every((node) => node.log().includes('Reloaded TLS certificates')), {
    what: 'every node has reloaded its trust store',
  })
}

function securityIn(file: string): ConnectionSecurity {
  return securityOf(loadClientConfig(readPropertiesFile(file)))
}

function kavka(...words: readonly string[]): Promise<unknown> {
  return promisify(execFile)(process.execPath, [kavkaCommand, ...words])
}
