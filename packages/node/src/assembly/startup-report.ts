/** A starting broker has no users or ACLs yet. If access is restricted, it therefore does not name the voters. */
import type { Peer } from '@kavka/network'
import type { StartupReport } from '@kavka/protocol'
import type { MetadataSide } from './metadata-side.ts'
import type { NodeSettings } from './node-settings.ts'

export function startupReportOf({ config }: NodeSettings, metadata: MetadataSide, peer: Peer): StartupReport {
  const isRestricted = peer.isAuthenticating === true || config.authorizerClassName !== ''
  return {
    nodeId: config.nodeId,
    hasController: metadata.quorum.role.leaderId !== null,
    lostQuorum: isRestricted ? null : metadata.lostQuorum(),
  }
}
