/**
 * A rolling upgrade is supported only from 0.7.0 at format level 5. A node that is older, or that runs 0.7.0 below that
 * level, is *outdated*. Its registration alone proves nothing, because a cluster that was stopped for the upgrade still
 * has it. A node therefore stops only if an outdated node is running, and an outdated node cannot register.
 *
 * Release 0.6.0 registers the same features as 0.7.0, so it is not detected. Its heartbeats lack only tagged fields,
 * which a healthy 0.7.0 omits too.
 */
import { ErrorCode, FORMAT_LEVEL_FEATURE } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { apiError } from '../decision.ts'
import type { ApiError } from '../decision.ts'
import type { BrokerRegistration, MetadataImage } from '../image.ts'
import type { SupportedFeature } from '../records.ts'
import { HANDOVER_FEATURE } from './handover.ts'
import { isBeforeBaseline } from './readable-parts.ts'

type Registration = Pick<BrokerRegistration, 'id' | 'features'>

/** Returns the reason and the remedy, or null if this release can run together with the node. */
export function outdatedNodeError(image: MetadataImage, node: Registration): string | null {
  if (isAfterBaseline(node)) return null
  const isOlder = isBeforeBaseline(node)
  if (!isOlder && image.features.has(FORMAT_LEVEL_FEATURE)) return null
  const cause = isOlder ? 'a release before 0.7.0' : 'an earlier release, and the format level is below 5'
  return (
    `Rolling upgrade is not supported: node ${node.id} runs ${cause}. ` +
    'Run 0.7.0 on all nodes and `kavka cluster upgrade --finalize` first, or stop all nodes and then start them with the new release'
  )
}

export function checkNotOutdated(
  image: MetadataImage,
  id: NodeId,
  supported: readonly SupportedFeature[],
): ApiError | null {
  const error = outdatedNodeError(image, { id, features: new Map(supported.map((one) => [one.name, one])) })
  return error === null ? null : apiError(ErrorCode.UNSUPPORTED_VERSION, error)
}

/**
 * For a node whose registration `leaderId` has just accepted. A controller of this release has made its own checks, and
 * is recognized by its registration (`mustRegisterFirst`). Under any other controller, the registrations are current.
 */
export function joiningError(image: MetadataImage, leaderId: NodeId, voterIds: readonly NodeId[]): string | null {
  if (isAfterBaseline(image.controllers.get(leaderId))) return null
  const voters = image.controllers.values().filter(({ id }) => id === leaderId || voterIds.includes(id))
  const brokers = image.brokers.values().filter(({ fenced }) => !fenced)
  return firstError(image, [...voters, ...brokers])
}

/** Whether the active controller must replace its own registration before it accepts those of other nodes. */
export function mustRegisterFirst(image: MetadataImage, controllerId: NodeId): boolean {
  if (isAfterBaseline(image.controllers.get(controllerId))) return false
  return firstError(image, [...image.controllers.values(), ...image.brokers.values()]) !== null
}

function firstError(image: MetadataImage, nodes: readonly Registration[]): string | null {
  return nodes.map((node) => outdatedNodeError(image, node)).find((error) => error !== null) ?? null
}

function isAfterBaseline(node: Registration | undefined): boolean {
  return node?.features.has(HANDOVER_FEATURE.name) === true
}
