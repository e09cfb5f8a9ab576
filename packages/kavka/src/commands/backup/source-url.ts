import { resolve } from 'node:path'
import { parseBucketUrl } from '@kavka/kernel'
import { UsageError } from '../../usage-error.ts'

/** Parses `--from`. Each broker would resolve a relative path against its own working directory. */
export function parseSourceUrl(text: string): string {
  if (/^\.{1,2}([/\\]|$)/.test(text))
    throw new UsageError(
      `kavka: --from needs an absolute path, because the brokers read the directory. If they run on this host, use --from ${resolve(text)}`,
    )
  const location = parseBucketUrl(text)
  if (!location.ok) throw new UsageError(`kavka: invalid --from: ${location.error.replace(' or ./', '')}`)
  return text
}
