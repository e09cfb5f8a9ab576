import type { UseQueryResult } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { ApiError, isGone, UNREACHABLE } from '../api/request.ts'
import { ErrorNotice } from './error-notice.tsx'

/** Renders a query's data. The last data stays visible during an outage, but not after a denial or a deletion. */
export function Loaded<T>({
  query: { data, error },
  children,
}: {
  query: UseQueryResult<T>
  children: (data: T) => ReactNode
}) {
  if (error !== null && (data === undefined || isGone(error))) return <ErrorNotice error={error} />
  if (data === undefined)
    return (
      <p className="empty loading" role="status">
        Loading…
      </p>
    )
  const isReportedByShell = error instanceof ApiError && error.code === UNREACHABLE
  return (
    <>
      {error !== null && !isReportedByShell && <ErrorNotice error={error} />}
      {children(data)}
    </>
  )
}
