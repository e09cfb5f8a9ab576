import { nodeId } from '@kavka/protocol'
import { VoterContacts } from './voter-contacts.ts'

test('names the unresponsive voters only while there is neither a leader nor a majority', () => {
  let nowMs = 0
  const voters = [1, 2, 3, 4, 5].map((id) => nodeId(id))
  const contacts = new VoterContacts(nodeId(1), 3_000, { monotonicMs: () => nowMs })
  contacts.receivedFrom(nodeId(2))
  nowMs = 2_000
  contacts.receivedFrom(nodeId(3))
  expect(contacts.lostQuorum(null, voters)).toBeNull()
  nowMs = 4_000
  expect(contacts.lostQuorum(null, voters)).toEqual({ voters, missing: [2, 4, 5] })
  expect(contacts.lostQuorum(nodeId(3), voters)).toBeNull()
  expect(contacts.lostQuorum(null, [])).toBeNull()
})
