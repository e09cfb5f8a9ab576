import { Kafka } from '../kafka.ts'
import type { LogEntry } from '../types/logger.ts'

function kafkaOf(config: object = {}): { kafka: Kafka; logged: string[] } {
  const logged: string[] = []
  const logCreator = () => (entry: LogEntry) => void logged.push(entry.log.message)
  return { kafka: new Kafka({ brokers: [], logCreator, ...config }), logged }
}

test.each([
  [{ groupID: 1 }, '"groupID" of consumer. Did you mean "groupId"?'],
  [{ 'group.id': 1 }, 'Did you mean "groupId"?'],
  [{ sesionTimeout: 1 }, 'Did you mean "sessionTimeout"?'],
  [{ maxWaitTimeMs: 1 }, 'Did you mean "maxWaitTimeInMs"?'],
  [{ fromBeginning: true }, 'It is an option of subscribe'],
  [{ 'security.protocol': 'SSL' }, 'Its options are groupId, '],
  [{ retry: { retrie: 1 } }, '"retrie" of retry. Did you mean "retries"?'],
])('the option %j is accepted with one warning', (options, text) => {
  const { kafka, logged } = kafkaOf()
  for (const groupId of ['a', 'b']) kafka.consumer({ groupId, ...(options as object) })
  expect(logged).toEqual([expect.stringContaining(text)])
})

test('empty variables select the default group protocol', () => {
  const options: object = { groupProtocol: '', groupRemoteAssignor: '' }
  expect(() => kafkaOf().kafka.consumer({ groupId: 'g', ...options })).not.toThrow()
})

test('an admin call warns about the options of its topics', async () => {
  const { kafka, logged } = kafkaOf()
  const topics = [{ topic: 't', numPartition: 3 }]
  await expect(kafka.admin().createTopics({ topics })).rejects.toThrow('brokers')
  expect(logged).toEqual([expect.stringContaining('Did you mean "numPartitions"?')])
})

test.each([
  ['4', 2],
  ['debug', 3],
  ['', 2],
  [3, 1],
])('logLevel %j writes %i of three levels', (logLevel, count) => {
  const { kafka, logged } = kafkaOf({ logLevel, ssl: '', sasl: '' })
  for (const level of ['warn', 'info', 'debug'] as const) kafka.logger()[level](level)
  expect(logged).toHaveLength(count)
})
