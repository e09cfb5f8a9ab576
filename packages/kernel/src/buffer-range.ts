/** Like `subarray`, but returns the buffer itself if the range is all of it. */
export function rangeOf(buffer: Buffer, start: number, end: number): Buffer {
  return start === 0 && end === buffer.length ? buffer : buffer.subarray(start, end)
}
