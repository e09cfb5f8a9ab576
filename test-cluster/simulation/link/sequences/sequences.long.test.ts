import { playSequence } from './sequence-run.ts'
import { parseSteps, stepsOf } from './steps.ts'

test.each([
  [
    'a reversal returns the keys of a replica that was built after compaction was turned off',
    'write:4 link compare failover compact:3 replace-follower:1 elect:1 link',
  ],
  [
    'a reversal names a partition that it empties after compaction was turned off',
    'write:4 link compare failover compact:3 read:1 link',
  ],
  [
    'the link asks for a verification if compaction hides the start of a leader epoch',
    'link elect:1 compact:5 failover elect:0 compact:4 replace-follower:0 elect:0',
  ],
  [
    'a follower may lack the replaced values that only its leader still has',
    'write:54 policy:12 link:37 read:51 wait:40 policy:3 elect:45 wait:58 compare:58 policy:20 start-follower:49 wait:59',
  ],
])('%s', (_, steps) => expect(playSequence(parseSteps(steps))).resolves.toBeUndefined())

test.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])('the copy equals its source after the sequence of seed %d', (seed) =>
  expect(playSequence(stepsOf(seed))).resolves.toBeUndefined(),
)
