/** Mutants of the request path, from producer retries to responses. */
import type { Mutant } from './mutant.ts'

const broker = 'packages/broker/src'
const replication = 'packages/replication/src'
const client = 'packages/client/src'

export const requestMutants: readonly Mutant[] = [
  {
    name: 'a response overtakes the previous one',
    file: 'packages/network/src/connections/pipeline.ts',
    find: "    while (!this.#closed && this.#slots[0]?.state === 'done') {\n      const slot = this.#slots.shift()!\n",
    replace:
      "    const isDone = ({ state }: Slot): boolean => state === 'done'\n    while (!this.#closed && this.#slots.some(isDone)) {\n" +
      '      const slot = this.#slots.splice(this.#slots.findIndex(isDone), 1)[0]!\n',
  },
  {
    name: 'partitions of a produce request get swapped responses',
    proves: 'P9 AckRule',
    file: `${broker}/handlers/records/produce-response.ts`,
    find: 'appended(index, results[entry++]!,',
    replace: 'appended(index, results[results.length - ++entry]!,',
  },
  {
    name: 'a fetch session keeps its initial fetch offset',
    proves: 'P7 ReadsWhereAsked',
    file: `${replication}/core/fetch-session.ts`,
    find: 'cached.request = partition\n',
    replace: 'cached.request = { ...partition, fetchOffset: cached.request.fetchOffset }\n',
  },
  {
    name: 'a fetch session ignores forgotten partitions',
    proves: 'P7 ReadsWhereAsked',
    file: `${replication}/core/fetch-session.ts`,
    find: 'for (const partition of forgotten) {',
    replace: 'for (const partition of forgotten.slice(0, 0)) {',
  },
  {
    name: 'a batch with an unknown outcome is resent under a new producer identity after an earlier batch expires',
    seed: 5,
    world: 'producer',
    file: `${client}/producer/partition-queue.ts`,
    find: '(this.#isNothingInDoubt || first === undefined || first.baseSequence < 0)',
    replace: '(this.#isNothingInDoubt || first === undefined || first.turn >= -1)',
  },
  {
    name: 'more batches follow an unconfirmed one than the broker can deduplicate',
    seed: 41,
    world: 'producer',
    file: `${client}/producer/partition-queue.ts`,
    find: 'this.#begunCount - oldest.sendIndex >= IN_FLIGHT_MAX',
    replace: 'this.#inFlight.size >= IN_FLIGHT_MAX',
  },
]
