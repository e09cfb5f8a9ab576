import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { freePorts } from '@kavka/testkit'
import { eventually } from '../support/process/eventually.ts'
import { kavkaCommand } from '../support/process/node-process.ts'
import { ProcessCluster } from '../support/process/process-cluster.ts'

export const PASSWORDS = { admin: 'admin-password', intern: 'intern-password' } as const
export type User = keyof typeof PASSWORDS
/** The console of this node is in read-only mode. */
export const READ_ONLY_NODE = 2

export interface ConsoleCluster {
  /** The listener without authentication, whose clients are super users. */
  readonly bootstrap: string
  url(nodeId: number): string
  /** Calls the API of node 1 as the administrator. */
  api(method: string, path: string, body?: object): Promise<unknown>
  stop(): Promise<void>
}

const users = Object.entries(PASSWORDS).map(([name, password]) => `user_${name}="${password}"`)
const PROPERTIES = {
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,USERS:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
  'listener.name.users.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required ${users.join(' ')};`,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin;User:ANONYMOUS',
  'transaction.state.log.num.partitions': '3',
  'transaction.partition.verification.enable': 'false',
  'share.coordinator.state.topic.num.partitions': '3',
  'kavka.console.enable': 'true',
  'kavka.schema.registry.enable': 'true',
}

/** Runs three nodes under `kavka cluster`, which lets the console kill and restart them. */
export async function startConsoleCluster(): Promise<ConsoleCluster> {
  const cluster = await ProcessCluster.create({ properties: PROPERTIES })
  const ports = await freePorts(3)
  for (const [index, { propertiesFile }] of cluster.nodes.entries()) {
    const text = readFileSync(propertiesFile, 'utf8')
    writeFileSync(propertiesFile, text.replace(/^listeners=.*/m, `$&,USERS://127.0.0.1:${ports[index]}`))
  }
  appendFileSync(cluster.node(READ_ONLY_NODE).propertiesFile, 'kavka.console.read.only=true\n')

  const child = spawn(process.execPath, [kavkaCommand, 'cluster', cluster.directory], {
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  const exited = once(child, 'exit')
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (output += chunk.toString()))
  const stop = async () => {
    child.kill('SIGTERM')
    await exited
    await cluster.dispose()
  }
  try {
    await eventually(() => output.includes('Kavka is running'), {
      what: 'the cluster starts',
      fatal: () => child.exitCode !== null,
    })
  } catch (cause) {
    await stop()
    throw new Error(`The cluster did not start:\n${output}`, { cause })
  }

  const api = async (method: string, path: string, body?: object): Promise<unknown> => {
    const headers = { authorization: `Basic ${btoa(`admin:${PASSWORDS.admin}`)}`, 'content-type': 'application/json' }
    const response = await fetch(`${cluster.httpAddress(1)}/api/v1${path}`, {
      method,
      headers,
      body: body === undefined ? null : JSON.stringify(body),
    })
    if (!response.ok) throw new Error(`${method} ${path} failed: ${await response.text()}`)
    return response.json()
  }
  return { bootstrap: cluster.bootstrap, url: (nodeId) => cluster.httpAddress(nodeId), api, stop }
}
