import { ErrorCode } from '@kavka/protocol'
import { throwIfAnyFailed } from './failures.ts'

const outcome = (name: string, errorCode: number = ErrorCode.NONE, errorMessage: string | null = null) => ({
  name,
  errorCode,
  errorMessage,
})

test('does not throw if all operations succeeded', () => {
  expect(() => throwIfAnyFailed([outcome('orders'), outcome('payments')], 'created')).not.toThrow()
})

test('lists each failure with its reason, and the operations that succeeded', () => {
  const outcomes = [
    outcome('orders', ErrorCode.TOPIC_ALREADY_EXISTS),
    outcome('payments'),
    outcome('a/b', ErrorCode.INVALID_TOPIC_EXCEPTION, 'There is no such name.'),
  ]
  expect(() => throwIfAnyFailed(outcomes, 'created')).toThrow(
    'kavka: orders: the topic already exists; a/b: There is no such name; successfully created: payments',
  )
  expect(() => throwIfAnyFailed(outcomes.slice(0, 1), 'created')).toThrow(/exists$/)
})
