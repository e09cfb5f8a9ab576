import { AcknowledgeType } from '@kavka/coordinator'
import { sleep } from '@kavka/kernel'
import { LOCK_MS, shareBroker, topicWith } from '../../testing/share-broker.ts'

test.each([
  { writeMs: 100, delivered: 1 },
  { writeMs: LOCK_MS + 100, delivered: 0 },
])(
  'a response that waits for its acknowledgments has only locked records ($writeMs ms)',
  async ({ writeMs, delivered }) => {
    const { scheduler, store, reads, ask } = await shareBroker()
    const fetch = async (request: object, waitMs: number) => {
      const response = ask(request)
      await scheduler.advance(10)
      reads.shift()!()
      await scheduler.advance(waitMs)
      return (await response).responses[0]!.partitions.flatMap(({ acquiredRecords }) => acquiredRecords ?? [])
    }
    expect(await fetch({ topics: topicWith(0) }, 10)).toHaveLength(1)
    const write = store.write.bind(store)
    store.write = (...parameters) => sleep(scheduler, writeMs).then(() => write(...parameters))
    const accepted = { firstOffset: 0, lastOffset: 0, acknowledgeTypes: [AcknowledgeType.accept] }
    const partitions = [
      { partitionIndex: 0, acknowledgementBatches: [accepted] },
      { partitionIndex: 1, acknowledgementBatches: [] },
    ]
    const topics = [{ ...topicWith()[0], partitions }]
    expect(await fetch({ shareSessionEpoch: 1, topics }, writeMs)).toHaveLength(delivered)
  },
)
