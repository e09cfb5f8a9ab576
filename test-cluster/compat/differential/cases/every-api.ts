/** Cases for every API: an all-default request, a truncated body, a trailing byte, and unsupported versions. */
import { standardApis } from '@kavka/protocol'
import type { ApiCases, Scenario } from '../case.ts'

const LENGTH_BYTES = 4
const VERSION_AT = 6

const scenarios = (versions: readonly [number, number]): ReadonlyMap<string, Scenario<unknown, unknown>> =>
  new Map([
    ['nothing but defaults', { request: () => ({}) }],
    ['a body cut short', { request: () => ({}), tamper: (frame: Buffer) => resized(frame.subarray(0, -1)) }],
    [
      'a byte too many',
      { request: () => ({}), tamper: (frame: Buffer) => resized(Buffer.concat([frame, Buffer.alloc(1)])) },
    ],
    [
      'a version too new',
      {
        request: () => ({}),
        versions: [versions[1], versions[1]],
        tamper: (frame: Buffer) => withVersion(frame, versions[1] + 20),
      },
    ],
    [
      'a negative version',
      { request: () => ({}), versions: [versions[1], versions[1]], tamper: (frame: Buffer) => withVersion(frame, -1) },
    ],
  ] satisfies [string, Scenario<unknown, unknown>][])

/** `except` lists APIs for which an empty request would modify the cluster. */
export function casesOfEveryApi(except: readonly string[] = []): ApiCases[] {
  return standardApis
    .map(({ key, name, versions }) => ({ apiKey: key, api: name, scenarios: scenarios(versions) }))
    .filter(({ api }) => !except.includes(api))
}

function resized(frame: Buffer): Buffer {
  const copy = Buffer.from(frame)
  copy.writeInt32BE(copy.length - LENGTH_BYTES, 0)
  return copy
}

function withVersion(frame: Buffer, version: number): Buffer {
  const copy = Buffer.from(frame)
  copy.writeInt16BE(version, VERSION_AT)
  return copy
}
