import { useQuery } from '@tanstack/react-query'
import type { UseQueryResult } from '@tanstack/react-query'
import { request } from './request.ts'

/** Reads a resource and refreshes it while the tab is visible. A null resource is not read. */
export function useResource<T>(resource: string | null, refreshMs: number | false = 3000): UseQueryResult<T> {
  return useQuery({
    queryKey: ['resource', resource],
    queryFn: ({ signal }) => request<T>('GET', resource!, undefined, signal),
    enabled: resource !== null,
    refetchInterval: refreshMs,
  })
}
