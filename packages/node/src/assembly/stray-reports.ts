/** Adds the files that a broker keeps for the operator to its health report. */
import type { FeatureReports } from '@kavka/broker'
import type { LogManager } from '@kavka/storage'

const PATHS_MAX = 20

export function strayReports(
  logs: Pick<LogManager, 'strayPaths'>,
  keptMetadataLogs: () => readonly string[],
): FeatureReports {
  return {
    selfReport: () => {
      const paths = [...logs.strayPaths().flatMap(([, ofDirectory]) => ofDirectory), ...keptMetadataLogs()]
      return { strays: paths.length === 0 ? undefined : { count: paths.length, paths: paths.slice(0, PATHS_MAX) } }
    },
    // The paths contain topic names.
    redact: ({ strays }, { mayDescribeCluster }) => ({ strays: mayDescribeCluster ? strays : undefined }),
  }
}
