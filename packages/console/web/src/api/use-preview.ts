import { useQuery } from '@tanstack/react-query'
import type { UseQueryResult } from '@tanstack/react-query'
import { useEffect, useState } from 'react'
import { request } from './request.ts'
import type { Method } from './request.ts'

const TYPING_PAUSE_MS = 300

/** Asks what an action would do. The query is pending while `body` is null and until the user stops typing. */
export function usePreview<T>(
  resource: string,
  body: object | null | undefined,
  method: Method = 'POST',
): UseQueryResult<T> {
  const key = JSON.stringify([method, resource, body])
  const [settledKey, setSettledKey] = useState(key)
  useEffect(() => {
    const timer = setTimeout(() => setSettledKey(key), TYPING_PAUSE_MS)
    return () => clearTimeout(timer)
  }, [key])
  return useQuery({
    queryKey: ['preview', key],
    queryFn: ({ signal }) => request<T>(method, resource, body, signal),
    enabled: body !== null && settledKey === key,
    gcTime: 0,
    // The user confirms what is on the screen, so it must not change unnoticed.
    refetchOnWindowFocus: false,
    refetchOnReconnect: false,
  })
}
