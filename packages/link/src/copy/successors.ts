/** A copied gap relies on the later records with the same keys. This finds the end of those records in the source. */
import { throwUnlessNone, UnsupportedVersionError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { epochEnds } from '../source/source-epochs.ts'
import type { EpochEnd } from '../source/source-epochs.ts'
import type { Fetched, FetchedRun } from './fetched-run.ts'
import type { LedPartition, Route } from './led-partition.ts'

const REQUESTS_MAX = 32

/** Returns the fields to store before the run is appended, or null if the record has them. */
export async function successorsOf(led: LedPartition, route: Route, run: FetchedRun, fetched: Fetched) {
  const { record, view } = led
  const successorEnd = fetched.data.highWatermark
  const untracked = record.hasUntrackedGaps || view.log.cleaner.isCompacted ? null : { hasUntrackedGaps: true }
  if (route.leaderEpoch < 0 || successorEnd <= record.successorEnd) return untracked
  const knownEpoch = Math.max(run.epochs.at(-1)?.epoch ?? 0, record.successorEpoch, 0)
  return { ...untracked, successorEpoch: await lastRecordEpoch(led, route, fetched, knownEpoch), successorEnd }
}

/** The leader's own epoch may have no record, and a follower that wins a clean election then does not know it. */
async function lastRecordEpoch(
  led: LedPartition,
  route: Route,
  { client, data }: Fetched,
  knownEpoch: number,
): Promise<number> {
  let epoch = route.leaderEpoch
  for (let earlier = epoch - 1, requests = 0; earlier >= knownEpoch && requests < REQUESTS_MAX; requests++) {
    const end = await epochEnd(led, route, client, earlier)
    if (end === undefined || end.endOffset < data.highWatermark) break
    // A source that is itself a copy has one epoch without an end and without records.
    if (end.endOffset < Number.MAX_SAFE_INTEGER) epoch = end.leaderEpoch
    earlier = end.leaderEpoch - 1
  }
  return epoch
}

/** Returns undefined if the source does not serve OffsetForLeaderEpoch. Throws if its leader has changed. */
async function epochEnd(
  led: LedPartition,
  route: Route,
  client: KafkaClient,
  leaderEpoch: number,
): Promise<EpochEnd | undefined> {
  const query = { ...led.view.topicPartition, currentLeaderEpoch: route.leaderEpoch, leaderEpoch }
  const ends = await attempt(async () => epochEnds(await client.connectTo(route.brokerId), [query]))
  if (!ends.ok && !(ends.error instanceof UnsupportedVersionError)) throw ends.error
  const end = ends.ok ? ends.value.get(led.name) : undefined
  if (end === undefined || end.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) return undefined
  throwUnlessNone(end.errorCode)
  return end
}
