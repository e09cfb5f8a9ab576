/** Mutants of the client: lost, skipped, duplicated and reordered records, and an unverified broker. */
import type { Mutant } from './mutant.ts'

const CLIENT = 'packages/client/src'

export const clientMutants: readonly Mutant[] = [
  {
    name: 'a read_committed consumer receives aborted records',
    file: `${CLIENT}/consumer/fetched-records.ts`,
    find: 'batchIsTransactional(buffer, at) && this.#open.has(producerId)',
    replace: 'false',
    test: `${CLIENT}/consumer/record-queue.test.ts`,
    title: 'skips records before the fetch offset, aborted records and markers',
  },
  {
    name: 'a consumer skips the committed records of a producer that has aborted before',
    file: `${CLIENT}/consumer/fetched-records.ts`,
    find: 'this.#open.delete(producerId)',
    replace: 'void 0',
    test: `${CLIENT}/consumer/record-queue.test.ts`,
    title: 'skips records before the fetch offset, aborted records and markers',
  },
  {
    name: 'a consumer accepts a batch with a checksum mismatch',
    file: `${CLIENT}/consumer/fetched-records.ts`,
    find: 'batchFault(buffer, step.at)',
    replace: 'null',
    test: `${CLIENT}/consumer/record-queue.test.ts`,
    title: 'reports the partition and offset of a corrupt batch',
  },
  {
    name: 'a consumer skips the records that replace a truncated log end',
    file: `${CLIENT}/consumer/validate-positions.ts`,
    find: 'end.endOffset >= one.fetchOffset',
    replace: 'true',
    test: `${CLIENT}/consumer/validate-positions.test.ts`,
    title: 'returns to the divergence point after a truncation',
  },
  {
    name: 'a member that has lost its partitions joins while its transaction is running',
    file: `${CLIENT}/group/group-membership.ts`,
    find: 'await this.#lossHandled',
    replace: 'void this.#lossHandled',
    test: `${CLIENT}/group/group-membership.test.ts`,
    title: 'the member joins only in the next poll',
  },
  {
    name: 'a retried commit moves the committed offset back',
    file: `${CLIENT}/consumer/offset-commits.ts`,
    find: 'this.#latest.get(keyOf(one))!',
    replace: 'one',
    test: `${CLIENT}/consumer/consumer.test.ts`,
    title: 'a retried commit does not overwrite a newer one',
  },
  {
    name: 'a producer retries a batch with a new sequence number',
    file: `${CLIENT}/producer/partition-queue.ts`,
    find: '    if (batch.baseSequence < 0) {',
    replace: '    {',
    test: `${CLIENT}/producer/expired-in-doubt.test.ts`,
    title: 'does not duplicate other unacknowledged batches',
  },
  {
    name: 'a producer retries a batch behind later batches',
    file: `${CLIENT}/producer/partition-queue.ts`,
    find: 'at < 0 ? this.#waiting.length : at',
    replace: 'this.#waiting.length',
    test: `${CLIENT}/producer/producer.test.ts`,
    title: 'records keep their order after',
  },
  {
    name: 'a client accepts the certificate of another host',
    file: `${CLIENT}/connection/security/client-tls.ts`,
    find: 'hostNameCheckOf(this.#settings)',
    replace: '() => undefined',
    test: `${CLIENT}/connection/security/client-tls.test.ts`,
    title: 'under a trust store',
  },
]
