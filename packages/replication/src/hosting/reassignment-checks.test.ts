import { silentLogger } from '@kavka/kernel'
import { nodeId } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import type { Partition } from '../partition/partition.ts'
import { changed, newPartition } from '../testing/simulation/model-controller.ts'
import { ReassignmentChecks } from './reassignment-checks.ts'

test('a replica that was just copied is verified only if the handover to it is abandoned', () => {
  const [leaving, copied] = [nodeId(1), nodeId(2)]
  const scheduler = new VirtualScheduler()
  const checks = new ReassignmentChecks(copied, { scheduler, logger: silentLogger, verified: () => {} })
  let calls = 0
  checks.verify = () => ++calls < 0
  const ongoing = changed(newPartition(0, [leaving, copied]), { addingReplicas: [copied], removingReplicas: [leaving] })
  const registration = changed(ongoing, { handover: { successor: copied, completesReassignment: true } })
  const partition = { registration, log: { corruption: null } }

  checks.review(partition as Partition)
  scheduler.advanceSync(1_000)
  expect(calls).toBe(0)

  partition.registration = ongoing
  checks.review(partition as Partition)
  scheduler.advanceSync(1)
  expect(calls).toBe(1)
  checks.stop()
})
