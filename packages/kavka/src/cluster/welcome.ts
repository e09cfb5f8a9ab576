import { existsSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { commandName, shellWord } from '../command-name.ts'
import { hasLocalFeature, REST_PROXY, SCHEMA_REGISTRY } from '../node/local-console.ts'
import { DEFAULT_BROKERS } from '../session/default-brokers.ts'
import { IS_WINDOWS } from '../supervisor/child.ts'
import type { Serving } from '../supervisor/messages.ts'
import type { ClusterMember } from './cluster-directory.ts'

/** A running node and the addresses that its process reported. */
export interface StartedMember extends Pick<Serving, 'clientAddress' | 'httpUrl'> {
  readonly member: ClusterMember
}

export interface WelcomeFacts {
  /** Includes nodes that failed to start. */
  readonly nodeCount: number
  readonly startedInMs: number
}

/** The message printed when the cluster is ready: connection addresses and example commands. */
export function welcome(members: readonly StartedMember[], { nodeCount, startedInMs }: WelcomeFacts): string {
  const brokers = members.filter(({ clientAddress }) => clientAddress !== null)
  const rows = members.map(
    ({ member, clientAddress, httpUrl }) =>
      `  ${member.name}   ${clientAddress === null ? 'controller' : `clients ${clientAddress}`}${httpUrl === null ? '' : `   metrics ${httpUrl}/metrics`}   data ${dataOf(member)}`,
  )
  return `
Kavka is running: ${members.length === nodeCount ? nodeCount : `${members.length} of ${nodeCount}`} nodes, ready in ${Math.round(startedInMs)} ms.

${rows.join('\n')}
${urlLines(brokers)}${severalClusters(members)}${brokers.length === 0 ? '' : hints(brokers)}
Press Ctrl-C to stop all nodes. The data is kept for the next start.
`
}

/** How an administrator on this host reaches the cluster. */
export function connectionOf(members: readonly StartedMember[]) {
  const brokers = members.filter(({ clientAddress }) => clientAddress !== null)
  return {
    brokers: brokers.map(({ clientAddress }) => clientAddress).join(','),
    registryUrl: urlOf(brokers, SCHEMA_REGISTRY),
    commandConfig: clientFileOf(members[0]!.member),
  }
}

function urlOf(brokers: readonly StartedMember[], prefix: string): string | null {
  const serving = brokers.find(({ member }) => hasLocalFeature(member.settings, prefix))
  const port = serving?.member.settings.explicit.get(`${prefix}.port`)?.trim() ?? ''
  if (serving?.httpUrl == null || port === '0') return null
  return port === '' ? serving.httpUrl : serving.httpUrl.replace(/\d+$/, port)
}

function urlLines(brokers: readonly StartedMember[]): string {
  const lineOf = (title: string, prefix: string): string => {
    const url = urlOf(brokers, prefix)
    return url === null ? '' : `${title}: ${url}\n`
  }
  const lines =
    lineOf('Console', 'kavka.console') + lineOf('Schema registry', SCHEMA_REGISTRY) + lineOf('REST Proxy', REST_PROXY)
  return lines === '' ? '' : `\n${lines}`
}

function hints(brokers: readonly StartedMember[]): string {
  const first = brokers[0]!.clientAddress!
  const kavka = commandName()
  const clientFile = clientFileOf(brokers[0]!.member)
  const elsewhere = first === DEFAULT_BROKERS ? '' : ` --brokers ${first}`
  const where = clientFile === null ? elsewhere : ` --command-config ${clientFile}`
  return `
Connect any Kafka client to ${brokers.map(({ clientAddress }) => clientAddress).join(',')}${clientFile === null ? '' : `, with the settings in ${clientFile}`}
${scrapeLine(clientFile)}
Try it from another shell:
  ${kavka} produce greetings hello --create${where}
  ${kavka} consume greetings --group readers${where}
  ${kavka} group describe readers${where}
  ${killCommand(brokers.at(-1)!)}   # kill a node to test failover
`
}

function scrapeLine(clientFile: string | null): string {
  const file = clientFile === null ? null : join(dirname(clientFile), 'prometheus.yaml')
  return file !== null && existsSync(file) ? `Prometheus scrapes the metrics with ${file}\n` : ''
}

/** Returns the admin client properties file written by `kavka secure`, or null if the cluster is not secured. */
function clientFileOf({ file }: ClusterMember): string | null {
  const path = join(dirname(file), 'security', 'admin.properties')
  return existsSync(path) ? relative(process.cwd(), path) : null
}

/** Reads the process ID from the lock file, so the command still works after the node is restarted. */
function killCommand({ member }: StartedMember): string {
  const lock = shellWord(`${dataOf(member)}/.lock`)
  // PowerShell is the default shell of Windows.
  if (IS_WINDOWS) return `Stop-Process -Force -Id (Get-Content ${lock}).Split()[0]`
  return `kill -9 $(cut -d ' ' -f 1 ${lock})`
}

function severalClusters(members: readonly StartedMember[]): string {
  const clusters = new Set(members.map(({ member }) => member.settings.clusterId))
  if (clusters.size === 1) return ''
  return `
These nodes form ${clusters.size} separate clusters. Nodes of one cluster must have the same controller.quorum.voters.
`
}

function dataOf({ settings }: ClusterMember): string {
  return settings.layout.dataDirectories[0]!
}
