import { StreamsError } from '../../types/errors.ts'
import type { Environment } from '../base/environment.ts'
import { UncommittedWorkError } from '../base/recoverable.ts'
import type { HeldTask } from './held-task.ts'
import type { Cursor } from './partition-reader.ts'

/**
 * The next owner of a task purges its repartition topics, and a fenced instance can notice that before its fencing.
 * Such records are lost only if a recovery returns to the same offset.
 */
export function outOfRangeError(
  { settings: { applicationId }, outOfRangeOffsets }: Environment,
  { subtopology }: HeldTask,
  { topic, partition, offset }: Cursor,
): StreamsError {
  const name = `${topic}-${partition}`
  if (!subtopology.sourceTopics.includes(topic) && outOfRangeOffsets.get(name) !== offset) {
    outOfRangeOffsets.set(name, offset)
    return new UncommittedWorkError(`Offset ${offset} of ${name} is out of range, so its task may have moved`)
  }
  return new StreamsError(
    `Offset ${offset} of ${topic}-${partition} is out of range (OFFSET_OUT_OF_RANGE): records were deleted before ` +
      `they were processed, or the topic was recreated. To continue without them, stop all instances and run ` +
      `kafka-streams-groups --group ${applicationId} --reset-offsets --input-topic ${topic}:${partition} ` +
      '--to-earliest --execute',
  )
}
