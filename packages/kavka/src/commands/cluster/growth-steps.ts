/** The two steps of `kavka cluster grow`. Each can be repeated. */
import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { addressText, addVoter, describeQuorum, parseBrokerAddress, QuorumChangeError } from '@kavka/client'
import type { BrokerAddress, KafkaClient } from '@kavka/client'
import { readPropertiesText } from '@kavka/kernel'
import { placementIntent } from '@kavka/protocol'
import { readClusterDirectory } from '../../cluster/cluster-directory.ts'
import type { ClusterMember } from '../../cluster/cluster-directory.ts'
import { brokerAddressOf, firstNodeChanges, newNodesOf } from '../../cluster/grown-files.ts'
import { commandName } from '../../command-name.ts'
import { settingsOf } from '../../node/node-settings.ts'
import { readSettingsFile } from '../../node/properties-files.ts'
import { confirm } from '../../output/confirm.ts'
import { jsonText, print } from '../../output/print.ts'
import { hasSecuredLines, withoutSecuredLines, withSettings } from '../../secure/properties-text.ts'
import { phaseOf } from '../../secure/protections.ts'
import { accessOf, writeSecret } from '../../secure/secret-files.ts'
import { secureDirectory } from '../../secure/secure-directory.ts'
import { administratorOptions } from '../../secure/secured-directory.ts'
import { runAndPrint } from '../../session/session.ts'
import { UsageError } from '../../usage-error.ts'
import { runOperation } from '../placement/operation-command.ts'
import type { OperationOptions } from '../placement/operation-command.ts'

const NODES = 3
/** A node that has just been started joins within this time. */
const JOIN_WAIT_MS = 30_000
const JOIN_POLL_MS = 250

export async function prepareGrowth(
  directory: string,
  hosts: readonly string[],
  { dryRun, json }: OperationOptions,
): Promise<void> {
  const [first, ...others] = membersOf(directory)
  const addresses = hosts.map((host) => addressOf(host, brokerAddressOf(first.settings).port))
  const nodes = newNodesOf(first.settings, addresses)
  if (!nodes.ok) throw new UsageError(`kavka: ${nodes.error}; nothing was changed`)
  const files = nodes.value.map(({ nodeId }) => join(directory, `node-${nodeId}.properties`))
  const isWritten = (index: number): boolean =>
    others.some(
      ({ file, settings }) =>
        file === files[index] && addressText(brokerAddressOf(settings)) === addressText(addresses[index]!),
    )
  const foreign = [...others.map(({ file }) => file), ...files.filter((file) => existsSync(file))].find(
    (file) => !isWritten(files.indexOf(file)),
  )
  if (foreign !== undefined)
    throw new UsageError(
      `kavka: ${foreign} belongs to another node, and this command grows only a single node; nothing was changed`,
    )
  const text = readPropertiesText(first.file)
  const missing =
    dryRun === true
      ? []
      : nodes.value.flatMap((node, index) => (isWritten(index) ? [] : [{ ...node, file: files[index]! }]))
  try {
    for (const { file, changes } of missing) {
      writeSecret(file, withSettings(withoutSecuredLines(text), changes), accessOf(first.file))
      settingsOf(readSettingsFile(file), file)
    }
    if (missing.length > 0 && hasSecuredLines(text))
      await secureDirectory(directory, { hosts: [], installedAt: null, phase: phaseOf(first) })
  } catch (error) {
    // A file without its security settings must not be mistaken for a finished one.
    for (const { file } of missing) rmSync(file, { force: true })
    throw error
  }
  const written = nodes.value.map(({ nodeId }, index) => ({
    nodeId,
    host: addresses[index]!.host,
    file: files[index]!,
  }))
  if (json === true) await print(jsonText(written))
  else await print(dryRun === true ? `Would write ${files.join(' and ')}.\n` : instructions(directory, first, written))
}

function instructions(
  directory: string,
  first: ClusterMember,
  nodes: readonly { readonly nodeId: number; readonly host: string; readonly file: string }[],
): string {
  const isSecured = hasSecuredLines(readPropertiesText(first.file))
  const hasOwnCertificate =
    !isSecured && first.settings.layout.listeners.some((one) => one.securityProtocol.endsWith('SSL'))
  const copies = nodes.map(({ nodeId, host, file }) => {
    const certificates = isSecured
      ? ['authority.pem', `node-${nodeId}.pem`].map((name) => join(directory, 'security', name))
      : []
    return `  ${host}: ${[file, ...certificates].join(' ')}\n`
  })
  return `Copy these files to the new hosts${isSecured ? ', with the same paths for the certificates' : ''}:
${copies.join('')}${hasOwnCertificate ? 'Each node needs a certificate of its own: change ssl.keystore.location in its file.\n' : ''}Start each new node with \`${commandName()} server FILE\` or \`sudo ${commandName()} install-service FILE\`.
Then run: ${commandName()} cluster grow ${directory} --finish
`
}

export function finishGrowth(directory: string, options: OperationOptions): Promise<void> {
  const [first, ...others] = membersOf(directory)
  if (others.length !== NODES - 1)
    throw new UsageError(
      `kavka: ${directory} must contain the files of three nodes: run the command with two hosts first`,
    )
  const connection = hasSecuredLines(readPropertiesText(first.file)) ? administratorOptions(directory) : {}
  const brokers = addressText(brokerAddressOf(first.settings))
  return runAndPrint({ ...connection, brokers, ...options }, async (client) => {
    const ids = others.map(({ settings }) => settings.config.nodeId)
    await requireRunning(client, ids)
    if (options.dryRun !== true) {
      await confirm(`Make nodes ${ids.join(' and ')} voters, and give every topic ${NODES} replicas?`, options)
      for (const id of ids) await addVoter(client, id).catch(rethrowQuorumError)
      const changes = firstNodeChanges(
        first.settings,
        others.map(({ settings }) => settings),
      )
      writeSecret(first.file, withSettings(readPropertiesText(first.file), changes), accessOf(first.file))
    }
    const closing = `${first.file} now lists all controllers, from the next restart of its node. Add the new brokers to your clients' bootstrap.servers.`
    return runOperation(
      client,
      { ...options, yes: true },
      {
        intent: placementIntent({ type: 'replication-factor', topics: null, replicationFactor: NODES }),
        unchangedText: `Every topic has ${NODES} replicas. ${closing}`,
        completedText: closing,
      },
    )
  })
}

/** Two voters tolerate no failure, so the first new voter is added only if the second can follow at once. */
async function requireRunning(client: KafkaClient, ids: readonly number[]): Promise<void> {
  const deadlineMs = client.scheduler.monotonicMs() + JOIN_WAIT_MS
  for (;;) {
    const { voters, observers } = await describeQuorum(client)
    const { brokers } = await client.refresh()
    const isRunning = (id: number): boolean =>
      [...voters, ...observers].some((one) => one.id === id && one.isLive) &&
      brokers.some(({ nodeId }) => nodeId === id)
    const absent = ids.find((id) => !isRunning(id))
    if (absent === undefined) return
    if (client.scheduler.monotonicMs() >= deadlineMs)
      throw new UsageError(
        `kavka: node ${absent} is not running or cannot reach the cluster. Start it, or read its log; nothing was changed`,
      )
    await client.pause(JOIN_POLL_MS)
  }
}

function rethrowQuorumError(error: unknown): never {
  throw error instanceof QuorumChangeError ? new UsageError(`kavka: ${error.message}`) : error
}

/** The first node has the lowest ID. */
function membersOf(directory: string): readonly [ClusterMember, ...ClusterMember[]] {
  const [first, ...others] = readClusterDirectory(directory).toSorted(
    (a, b) => a.settings.config.nodeId - b.settings.config.nodeId,
  )
  if (!first!.settings.layout.isBroker || !first!.settings.layout.isController)
    throw new UsageError(`kavka: ${first!.file} is not a single node, which is both broker and controller`)
  return [first!, ...others]
}

function addressOf(text: string, defaultPort: number): BrokerAddress {
  const address = parseBrokerAddress(/:\d+$/.test(text) ? text : `${text}:${defaultPort}`)
  if (address === null) throw new UsageError(`kavka: '${text}' must look like HOST or HOST:PORT`)
  return address
}
