import { Readable } from 'node:stream'
import { untilExecEnds } from './exec-stream.ts'

function frame(channel: number, text: string): number[] {
  const length = text.length + 1
  return [0x82, ...(length < 126 ? [length] : [126, length >> 8, length & 0xff]), channel, ...Buffer.from(text)]
}

function byteByByte(...frames: number[][]): Promise<void> {
  return untilExecEnds(Readable.from(frames.flat().map((byte) => Buffer.of(byte))), 'kafka-0')
}

test('only a status of success counts as success', async () => {
  await byteByByte(frame(3, ''), frame(2, 'x'.repeat(300)), frame(3, '{"status":"Success"}'))
  await expect(byteByByte(frame(2, 'denied'), frame(3, '{"status":"Failure"}'))).rejects.toThrow('failed: denied')
  await expect(byteByByte(frame(2, ''))).rejects.toThrow('closed before its command ended')
})
