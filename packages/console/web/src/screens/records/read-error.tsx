import { ApiError, isBusy } from '../../api/request.ts'
import { ErrorNotice } from '../../components/error-notice.tsx'
import { Notice } from '../../components/notice.tsx'

/** The failure of a read, with a retry unless the request itself is invalid or denied. */
export function ReadError({ error, onRetry }: { error: unknown; onRetry: () => void }) {
  const isFinal = error instanceof ApiError && (error.status === 400 || error.status === 403)
  return (
    <div className="stack">
      {isBusy(error) ? (
        <Notice tone="warning" role="alert" title="The node is busy with other reads">
          <p>{error.message}</p>
        </Notice>
      ) : (
        <ErrorNotice error={error} />
      )}
      {!isFinal && (
        <div>
          <button className="button small" onClick={onRetry}>
            Retry
          </button>
        </div>
      )}
    </div>
  )
}
