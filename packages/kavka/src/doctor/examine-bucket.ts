import { describeConfigError, misspelledKeys, systemRandom, systemScheduler } from '@kavka/kernel'
import type { BucketSettings } from '@kavka/kernel'
import { openObjectStore, probeBucket } from '@kavka/object-store'
import type { BucketFinding } from '@kavka/object-store'
import { markerKey } from '@kavka/tiering'
import type { Finding } from './advice.ts'
import type { ExpectedMarker } from './expected-marker.ts'

const DEPENDENCIES = { scheduler: systemScheduler, random: systemRandom }

/** Tests the bucket from this host, with the credentials that this process has. */
export async function examineBucket(
  settings: BucketSettings,
  givenKeys: Parameters<typeof misspelledKeys>[0],
  expected: ExpectedMarker,
): Promise<readonly Finding[]> {
  // With a misspelled endpoint, the test would go to Amazon S3.
  const misspelled = misspelledKeys(givenKeys)
    .map(describeConfigError)
    .filter((text) => text.includes('kavka.bucket.'))
  if (misspelled.length > 0)
    return misspelled.map((text) => ({ kind: 'problem', address: settings.location.url, text }))
  const findings = await probeBucket(settings, DEPENDENCIES)
  const marker = findings.some(({ kind }) => kind === 'problem') ? [] : [await examineMarker(settings, expected)]
  return [...findings, ...marker].map((finding) => ({ address: settings.location.url, ...finding }))
}

/** Any writable directory passes the probe, including a bare mount point. */
async function examineMarker(settings: BucketSettings, expected: ExpectedMarker): Promise<BucketFinding> {
  if (expected.bucketId === null)
    return { kind: 'remark', text: `The marker was not checked, because ${expected.reason}.` }
  const key = markerKey(expected.bucketId)
  const store = openObjectStore(settings, DEPENDENCIES, { stallMs: 5_000 })
  const read = await store.get(key).finally(() => store.close())
  if (read.ok) return { kind: 'fine', text: `the cluster's marker ${key} is present` }
  if (read.error.kind !== 'not-found') return { kind: 'problem', text: `${read.error.message}.` }
  return {
    kind: 'problem',
    text: `The cluster's marker ${key} is missing, so brokers upload nothing to this location. Mount the share, or correct kavka.bucket.url and restart the node. If you have replaced or emptied the bucket, run \`kavka bucket adopt\`.`,
  }
}
