import { checkOptions, numberOf, offsetOf } from './arguments.ts'

const KNOWN = ['groupId', 'sessionTimeout', 'maxWaitTimeInMs', 'signal', 'retry']

test.each([
  ['groupID', 'groupId'],
  ['group.id', 'groupId'],
  ['sesionTimeout', 'sessionTimeout'],
  ['sessionTimeoutMs', 'sessionTimeout'],
  ['maxWaitTimeMs', 'maxWaitTimeInMs'],
])('the misspelled option %s is rejected with the suggestion %s', (name, meant) => {
  expect(() => checkOptions('consumer', { [name]: 1 }, KNOWN)).toThrow(
    `"${name}" of consumer. Did you mean "${meant}"?`,
  )
})

test('a Kafka property is rejected, and an option of another call passes', () => {
  expect(() => checkOptions('Kafka', { 'security.protocol': 'SSL' }, KNOWN)).toThrow('"security.protocol" of Kafka')
  expect(() => checkOptions('consumer', { sasl: {}, retries: 3, fromBeginning: true }, KNOWN)).not.toThrow()
})

test('numbers and offsets accept decimal strings, and other values are rejected by name', () => {
  expect([numberOf('a', '250', 1), numberOf('a', undefined, 1), offsetOf('a', '-2')]).toEqual([250, 1, -2])
  for (const value of ['', 'soon', -1, NaN, {}]) expect(() => numberOf('timeout', value, 1)).toThrow('Invalid timeout')
  for (const value of ['', '1.5', null, '9'.repeat(19)])
    expect(() => offsetOf('offset', value)).toThrow('Invalid offset')
})
