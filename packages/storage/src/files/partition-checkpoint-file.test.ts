import { silentLogger } from '@kavka/kernel'
import type { Offset } from '@kavka/protocol'
import { LogFixture } from '../testing/log-fixture.ts'
import { parseOffset } from './checkpoint-text.ts'
import { LOG_START_OFFSET_FILE, PartitionCheckpointFile } from './partition-checkpoint-file.ts'

test.each([1, 5])('%i log start offsets survive any value of any byte in their checkpoint', (length) => {
  const { fs } = new LogFixture()
  const path = `/${LOG_START_OFFSET_FILE}`
  const file = new PartitionCheckpointFile(path, parseOffset, { fs })
  const offsets = Array.from({ length }, (_, partition) => (7 + partition * 31) as Offset)
  file.replace(offsets.map((value, partition) => ({ topicPartition: { topic: '1a', partition }, value })))
  const wrong: string[] = []
  for (const [position, original] of Buffer.from(fs.peek(path)).entries()) {
    for (let byte = 0; byte < 256; byte++) {
      fs.corrupt(path, position, Buffer.of(byte))
      const read = file.readOrEmpty(silentLogger)
      if (offsets.some((offset, partition) => read.get(`1a-${partition}`) !== offset)) wrong.push(`${position}=${byte}`)
    }
    fs.corrupt(path, position, Buffer.of(original))
  }
  expect(wrong).toEqual([])
})
