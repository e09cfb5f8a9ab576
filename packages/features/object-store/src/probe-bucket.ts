/** The bucket test of `kavka doctor`. It writes, reads, lists and deletes one small object under `probe/`. */
import { access, constants, stat } from 'node:fs/promises'
import { isIP } from 'node:net'
import { dirname, resolve } from 'node:path'
import type { BucketSettings, ObjectStore, Result } from '@kavka/kernel'
import { codeOf } from './backend.ts'
import type { DiagnosedError } from './checked-store.ts'
import { openObjectStore } from './open-object-store.ts'
import type { StoreDependencies, StoreOptions } from './open-object-store.ts'
import { skewText } from './s3/s3-failures.ts'

export interface BucketFinding {
  readonly kind: 'fine' | 'problem' | 'remark'
  readonly text: string
}

const fine = (text: string): BucketFinding => ({ kind: 'fine', text })
const problem = (text: string): BucketFinding => ({ kind: 'problem', text: `${text}.` })
const remark = (text: string): BucketFinding => ({ kind: 'remark', text: `${text}.` })

const CONTENT = Buffer.from('kavka doctor wrote this object to test the bucket. It can be deleted.\n')
const RANGE = { position: 6, length: 6 }
const SKEW_MS_MAX = 5 * 60_000

export async function probeBucket(
  settings: BucketSettings,
  dependencies: StoreDependencies,
  options: StoreOptions = { stallMs: 5_000 },
): Promise<readonly BucketFinding[]> {
  const { location } = settings
  const missing = location.kind === 'directory' ? await missingDirectory(resolve(location.path)) : null
  if (missing !== null) return [missing]
  const key = `probe/${Buffer.from(dependencies.random.bytes(12)).toString('hex')}`
  const store = openObjectStore(settings, dependencies, options)
  const inOtherStyle = openObjectStore({ ...settings, isPathStyle: !settings.isPathStyle }, dependencies, options)
  try {
    const put: Result<void, DiagnosedError> = await store.put(key, [CONTENT])
    if (put.ok) return [fine('put succeeded'), ...(await probeObject(store, key, dependencies.scheduler.wallMs()))]
    const { suspect, message } = put.error
    if (suspect === 'permission') return [problem(message), ...(await probeWithoutObject(store, key))]
    if (suspect === 'address' && hasTwoStyles(settings) && (await inOtherStyle.list('probe/')).ok)
      return [
        problem(
          `The bucket is reachable only with the other path style. Set kavka.bucket.path.style=${!settings.isPathStyle}`,
        ),
      ]
    return [problem(message)]
  } finally {
    store.close()
    inOtherStyle.close()
  }
}

async function probeObject(store: ObjectStore, key: string, writtenMs: number): Promise<BucketFinding[]> {
  const expected = CONTENT.subarray(RANGE.position, RANGE.position + RANGE.length)
  const findings = [
    findingOf(await store.get(key, RANGE), (content) =>
      content.equals(expected) ? fine('ranged get succeeded') : problem(`A ranged get of ${key} returned wrong bytes`),
    ),
  ]
  const page = await store.list(key)
  const listed = page.ok ? page.value.objects[0] : undefined
  findings.push(
    findingOf(page, () =>
      listed === undefined
        ? remark(`The listing lacks the new object ${key}; listings may be stale`)
        : fine('list succeeded'),
    ),
  )
  if (listed !== undefined && Math.abs(writtenMs - listed.modifiedMs) > SKEW_MS_MAX)
    findings.push(
      remark(
        `The clock of this host is ${skewText(writtenMs - listed.modifiedMs)} that of the store. Synchronize the clocks`,
      ),
    )
  // A second key makes the store use the batch request, as retention does.
  const deleted = await store.delete([key, `${key}-absent`])
  if (!deleted.ok) return [...findings, problem(`${deleted.error.message}. Delete the probe object ${key} yourself`)]
  const remains = (await store.get(key)).ok
  return [...findings, remains ? problem(`${key} is still readable after its deletion`) : fine('delete succeeded')]
}

/** Tests the other permissions when the put was denied. */
async function probeWithoutObject(store: ObjectStore, key: string): Promise<BucketFinding[]> {
  const read = await store.get(key, RANGE)
  return [
    read.ok || read.error.kind === 'not-found'
      ? remark('The ranged get was not tested, because there is no object to read')
      : problem(read.error.message),
    findingOf(await store.list(key), () => fine('list succeeded')),
    findingOf(await store.delete([key, `${key}-absent`]), () => fine('delete of a missing object succeeded')),
  ]
}

function findingOf<T>(result: Result<T, DiagnosedError>, check: (value: T) => BucketFinding): BucketFinding {
  return result.ok ? check(result.value) : problem(result.error.message)
}

function hasTwoStyles({ location, endpoint }: BucketSettings): boolean {
  const host = endpoint === null ? '' : new URL(endpoint).hostname
  return location.kind === 's3' && isIP(host) === 0 && !host.startsWith('[')
}

/** The probe does not create the directory, because it may run as another user than the node. */
async function missingDirectory(path: string): Promise<BucketFinding | null> {
  const isMissing = (one: string): Promise<boolean> =>
    stat(one).then(
      () => false,
      (error) => codeOf(error) === 'ENOENT',
    )
  let parent = path
  while (parent !== dirname(parent) && (await isMissing(parent))) parent = dirname(parent)
  if (parent === path) return null
  return access(parent, constants.W_OK).then(
    () =>
      remark(
        `${path} does not exist; the first write creates it. If it belongs on a network mount, check that the mount is present`,
      ),
    (error) =>
      problem(
        `${path} does not exist and cannot be created in ${parent} (${codeOf(error)}). Create it for the node's user`,
      ),
  )
}
