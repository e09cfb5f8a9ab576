/** The status of cluster links. The broker checks the caller's ACLs. */
import { route } from '@kavka/http'
import type { Route } from '@kavka/http'
import {
  cutoverChecklist,
  describeLinks,
  linkFindings,
  linkGroupsOf,
  linkProblemsOf,
  stoppedPartitionsOf,
  verifiedShare,
} from '@kavka/operations'
import type { LinkPartitionStatus, LinkStatus } from '@kavka/protocol'
import * as contract from '../contracts/links.ts'

function countsOf(partitions: readonly LinkPartitionStatus[]) {
  return {
    partitions: partitions.length,
    stoppedPartitions: partitions.filter(({ state }) => state === 'stopped').length,
  }
}

function summaryOf(link: LinkStatus): contract.LinkSummary {
  const { name, state, bootstrapServers, securityProtocol, sourceClusterId } = link
  const { lagRecords, lagMs, remainingMs, bytesPerSecond, throttle } = link
  return {
    name,
    state,
    bootstrapServers,
    securityProtocol,
    sourceClusterId,
    ...countsOf(link.topics.flatMap(({ partitions }) => partitions)),
    lagRecords,
    lagMs,
    remainingMs,
    bytesPerSecond,
    throttle,
    problems: linkProblemsOf(link),
    unreachableBrokers: link.unreachableBrokers ?? [],
  }
}

export const linkRoutes: readonly Route[] = [
  route({
    ...contract.listLinks,
    handle: async ({ kafka }) => ({ links: (await describeLinks(kafka)).map((link) => summaryOf(link)) }),
  }),
  route({
    ...contract.getLink,
    handle: async ({ kafka, params }) => {
      const link = (await describeLinks(kafka, params.link))[0]!
      return {
        ...summaryOf(link),
        topics: link.topics.map((topic) => ({
          ...topic,
          ...countsOf(topic.partitions),
          ...(topic.state !== 'linked' && { lagRecords: null, lagMs: null }),
        })),
        groups: linkGroupsOf(link),
        groupsAgeMs: link.sync?.groupsAgeMs ?? null,
        stops: stoppedPartitionsOf(link),
        verified: verifiedShare(link.sync?.verification ?? []),
        findings: linkFindings(link),
        checklist: cutoverChecklist(link),
      }
    },
  }),
]
