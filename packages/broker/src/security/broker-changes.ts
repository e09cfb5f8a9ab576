/** Describes the changes that brokers apply, for the audit trail. The controller audits all other changes. */
import { ApiKey } from '@kavka/protocol'
import type {
  AlterShareGroupOffsetsRequest,
  AlterShareGroupOffsetsResponse,
  CopyOffsetsRequest,
  DeleteGroupsResponse,
  DeleteRecordsResponse,
  DeleteShareGroupOffsetsRequest,
  DeleteShareGroupOffsetsResponse,
  Encodable,
  OffsetDeleteRequest,
  OffsetDeleteResponse,
} from '@kavka/protocol'

const THINGS_MAX = 20

interface Result {
  readonly errorCode?: number | undefined
}

const isDone = ({ errorCode = 0 }: Result): boolean => errorCode === 0

const words: ReadonlyMap<number, (response: never, request: never) => string[]> = new Map<
  number,
  (response: never, request: never) => string[]
>([
  [
    ApiKey.DeleteRecords,
    ({ topics = [] }: Encodable<DeleteRecordsResponse>) =>
      topics.flatMap(({ name, partitions = [] }) =>
        partitions
          .filter(isDone)
          .map(
            ({ partitionIndex, lowWatermark }) => `records of ${name}-${partitionIndex} before ${lowWatermark} deleted`,
          ),
      ),
  ],
  [
    ApiKey.DeleteGroups,
    ({ results = [] }: Encodable<DeleteGroupsResponse>) =>
      results.filter(isDone).map(({ groupId }) => `group ${groupId} deleted`),
  ],
  [
    ApiKey.OffsetDelete,
    ({ topics = [] }: Encodable<OffsetDeleteResponse>, { groupId }: OffsetDeleteRequest) =>
      topics.flatMap(({ name, partitions = [] }) =>
        partitions
          .filter(isDone)
          .map(({ partitionIndex }) => `offset of group ${groupId} for ${name}-${partitionIndex} deleted`),
      ),
  ],
  [
    ApiKey.AlterShareGroupOffsets,
    ({ responses = [] }: Encodable<AlterShareGroupOffsetsResponse>, { groupId }: AlterShareGroupOffsetsRequest) =>
      responses.flatMap(({ topicName, partitions = [] }) =>
        partitions
          .filter(isDone)
          .map(({ partitionIndex }) => `offset of group ${groupId} for ${topicName}-${partitionIndex} set`),
      ),
  ],
  [
    ApiKey.DeleteShareGroupOffsets,
    ({ responses = [] }: Encodable<DeleteShareGroupOffsetsResponse>, { groupId }: DeleteShareGroupOffsetsRequest) =>
      responses.filter(isDone).map(({ topicName }) => `offsets of group ${groupId} for ${topicName} deleted`),
  ],
  [
    ApiKey.CopyOffsets,
    (response: Result, { groupId, isDeletion }: CopyOffsetsRequest) =>
      isDeletion && isDone(response) ? [`offsets of group ${groupId} deleted by a cluster link`] : [],
  ],
])

export function isChangeOfBroker(apiKey: number): boolean {
  return words.has(apiKey)
}

export function changesOfBroker(apiKey: number, request: unknown, response: unknown): string[] {
  const things = words.get(apiKey)?.(response as never, request as never) ?? []
  return things.length > THINGS_MAX ? [...things.slice(0, THINGS_MAX), '…'] : things
}
