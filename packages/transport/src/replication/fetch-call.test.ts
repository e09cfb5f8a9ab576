import { NO_LEADER, probedEpochIn, probedNodeIn, wrongLeaderText } from './fetch-call.ts'

test.each([-1, 0, 731])('the response to a probe carries broker epoch %d, and 0.7.0 can parse it', (epoch) => {
  const status = `9 FAILED_PRECONDITION: ${wrongLeaderText(2, NO_LEADER, epoch)}`
  expect([probedNodeIn(status), probedEpochIn(status)]).toEqual([2, epoch])
  expect(status).toMatch(/this is node 2, not -1$/)
})

test('the response of 0.7.0 has no broker epoch', () => {
  expect(probedEpochIn('9 FAILED_PRECONDITION: this is node 2, not -1')).toBeUndefined()
})
