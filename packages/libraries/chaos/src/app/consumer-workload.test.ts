import { ConsumerWorkload } from './consumer-workload.ts'
import type { Trial } from './trial.ts'

test('an unfinished last record does not lower the expected output', async () => {
  const ids: string[] = []
  // The program commits first, and then writes two postings and one invoice. It is in the middle of its last record.
  const output = (topic: string): string[] => (topic === 'postings' ? ids.flatMap((id) => [id, id]) : ids).slice(0, -1)
  const trial = {
    options: { partitions: 1, record: '{id}', outputs: ['postings', 'invoices'], check: null },
    deps: { random: { below: () => 0 } },
    program: { exited: null, isStarted: true },
    traffic: { fetchedPartitions: new Set([0]), ledger: { writes: [] } },
    offsets: { start: [700] },
    writeInput: (records: { key: string }[]) => ids.push(...records.map(({ key }) => key)),
    cluster: {
      records: (topic: string) =>
        output(topic).map((id) => ({ keyBytes: () => Buffer.from(id), valueBytes: () => null, headers: {} })),
    },
    elapsedMs: 0,
    groups: () => [{ members: [], offsets: [{ topic: 'orders', partition: 0, offset: 700 + ids.length }] }],
    memberCount: () => 1,
    until: (condition: () => Promise<boolean>) => condition(),
    startProgram: () => {},
    note: () => {},
  } as unknown as Trial
  expect(await new ConsumerWorkload(trial, 'orders', null).measure()).toMatchObject({
    outputsPerId: [2, 1],
    requiredSinks: [true, true],
  })
})
