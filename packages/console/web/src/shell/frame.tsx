import { Outlet } from '@tanstack/react-router'
import { useRef } from 'react'
import type { ReactNode } from 'react'
import { ClusterOperationsContext } from '../api/cluster-permissions.ts'
import type { Overview } from '../api/contracts.ts'
import { useResource } from '../api/use-resource.ts'
import { Sidebar } from './sidebar.tsx'

/** The layout that surrounds every screen after the user has logged in. */
export function Frame({ notice }: { notice: ReactNode }) {
  const operations = useResource<Overview>('/overview', 30_000).data?.authorizedOperations
  const content = useRef<HTMLElement>(null)
  return (
    <ClusterOperationsContext value={operations}>
      <button type="button" className="link-button skip-link" onClick={() => content.current?.focus()}>
        Skip to content
      </button>
      <div className="shell">
        <Sidebar />
        <main ref={content} className="content stack" tabIndex={-1}>
          {notice}
          <Outlet />
        </main>
      </div>
    </ClusterOperationsContext>
  )
}
