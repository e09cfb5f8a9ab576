/** What the actions of AlterLink share. */
import { BrokerError } from '@kavka/client'
import type { LinkedTopic } from '@kavka/controller'
import { clipped } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { AlterLinkRequest, LinkRecord, Uuid } from '@kavka/protocol'
import { topicsOf } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import type { LinkRunner } from '../runner/link-runner.ts'

export interface Command {
  readonly ports: LinkPorts
  readonly request: AlterLinkRequest
  /** Throws NOT_COORDINATOR if another broker has become the runner. */
  readonly runnerOf: (linkId: Uuid) => LinkRunner
  /** Writes a change to the audit log and the broker log. */
  readonly changed: (description: string) => void
  /** Throws if the client no longer waits for the result. */
  readonly checkAwaited: () => void
}

export function invalid(message: string): BrokerError {
  return new BrokerError(ErrorCode.INVALID_REQUEST, message)
}

export function findLink({ ports, request }: Command): LinkRecord | undefined {
  return [...ports.image().links.byId.values()].find(({ name }) => name === request.name)
}

export function linkOf(command: Command): LinkRecord {
  const link = findLink(command)
  if (link !== undefined) return link
  throw new BrokerError(
    ErrorCode.RESOURCE_NOT_FOUND,
    `Link ${clipped(command.request.name)} does not exist. See \`kavka link list\``,
  )
}

export function selectedTopics({ ports, request }: Command, link: LinkRecord): LinkedTopic[] {
  const named = new Set(request.topics)
  const topics = topicsOf(ports.image(), link).filter(({ name }) => named.size === 0 || named.has(name))
  for (const { name } of topics) named.delete(name)
  const [unknown] = named
  if (unknown !== undefined)
    throw invalid(`Link ${link.name} has no topic ${clipped(unknown)}. See \`kavka link status ${link.name}\``)
  return topics
}
