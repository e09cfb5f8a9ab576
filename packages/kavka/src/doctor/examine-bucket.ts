import { systemRandom, systemScheduler } from '@kavka/kernel'
import type { BucketSettings } from '@kavka/kernel'
import { probeBucket } from '@kavka/object-store'
import type { Finding } from './advice.ts'

/** Tests the bucket from this host, with the credentials that this process has. */
export async function examineBucket(settings: BucketSettings): Promise<readonly Finding[]> {
  const findings = await probeBucket(settings, { scheduler: systemScheduler, random: systemRandom })
  return findings.map((finding) => ({ address: settings.location.url, ...finding }))
}
