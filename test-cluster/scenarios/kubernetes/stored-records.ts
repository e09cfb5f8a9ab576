import { freshName, same } from '../../compat/check.ts'
import type { Release } from '../../compat/kubernetes/release.ts'

/** Writes records to a new topic. The returned function checks that the cluster still has them. */
export async function storeRecords(release: Release): Promise<() => Promise<void>> {
  const topic = freshName('stored')
  const values = Array.from({ length: 100 }, (_, index) => `record-${index}`)
  await release.kavka('topic', 'create', topic, '--partitions', '1')
  await release.kavka('produce', topic, ...values)
  return async () => {
    const consumed = await release.kavka('consume', topic, '--end', '--format', '%v')
    same(consumed.trim().split('\n'), values, `the records of ${topic}`)
  }
}
