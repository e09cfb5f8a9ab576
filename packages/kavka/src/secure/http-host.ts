/**
 * The HTTP ports follow the first listener by default. Ports without TLS are pinned to their loopback address, so that
 * a change of `listeners` cannot open them. Only the next run does, and it enables HTTPS.
 */
import { isLoopbackHost, parseProperties, readTextFile } from '@kavka/kernel'
import type { ClusterMember } from '../cluster/cluster-directory.ts'
import { settingsOf } from '../node/node-settings.ts'
import { readSettingsFile } from '../node/properties-files.ts'
import { withoutSecuredLines } from './properties-text.ts'
import type { ProtectionState } from './protections.ts'

const HOST = 'kavka.http.host'

/** The node as it would be without the pin of an earlier run. */
export function withoutPinnedHost(member: ClusterMember): ClusterMember {
  const { file, settings } = member
  const host = settings.config.kavkaHttpHost
  if (host === null || !isLoopbackHost(host)) return member
  const properties = new Map(readSettingsFile(file))
  const own = hostOutsideBlock(file)
  if (own === undefined) properties.delete(HOST)
  else properties.set(HOST, own)
  return { ...member, settings: settingsOf(properties, file) }
}

/** `member` comes from `withoutPinnedHost`. An address that the user wrote over the pin stays in the block. */
export function httpHostLines({ file, settings }: ClusterMember, tls: ProtectionState): readonly [string, string][] {
  if (hostOutsideBlock(file) !== undefined) return []
  const { host } = settings.layout.http
  const isPinned = tls === 'unneeded' && isLoopbackHost(host)
  return isPinned || settings.config.kavkaHttpHost !== null ? [[HOST, host]] : []
}

function hostOutsideBlock(file: string): string | undefined {
  return parseProperties(withoutSecuredLines(readTextFile(file))).get(HOST)
}
