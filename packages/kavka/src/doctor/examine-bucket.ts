import { describeConfigError, misspelledKeys, systemRandom, systemScheduler } from '@kavka/kernel'
import type { BucketSettings } from '@kavka/kernel'
import { probeBucket } from '@kavka/object-store'
import type { Finding } from './advice.ts'

/** Tests the bucket from this host, with the credentials that this process has. */
export async function examineBucket(
  settings: BucketSettings,
  givenKeys: Parameters<typeof misspelledKeys>[0],
): Promise<readonly Finding[]> {
  // With a misspelled endpoint, the test would go to Amazon S3.
  const misspelled = misspelledKeys(givenKeys)
    .map(describeConfigError)
    .filter((text) => text.includes('kavka.bucket.'))
  if (misspelled.length > 0)
    return misspelled.map((text) => ({ kind: 'problem', address: settings.location.url, text }))
  const findings = await probeBucket(settings, { scheduler: systemScheduler, random: systemRandom })
  return findings.map((finding) => ({ address: settings.location.url, ...finding }))
}
