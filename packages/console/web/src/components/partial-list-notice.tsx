import type { Completeness } from '../api/contracts.ts'
import { Notice } from './notice.tsx'

/** `what` is the plural of the list's entries. */
export function PartialListNotice({ list, what }: { list: Completeness | undefined; what: string }) {
  if (list?.incomplete !== true) return null
  const ids = list.unavailableBrokers
  const cause =
    ids.length === 0
      ? 'The cluster has no active controller'
      : `Broker${ids.length === 1 ? '' : 's'} ${ids.join(', ')} did not answer`
  return (
    <Notice tone="warning" role="alert" title={`The list of ${what} is incomplete`}>
      <p>
        {cause}, so {what} may be missing.
      </p>
    </Notice>
  )
}
