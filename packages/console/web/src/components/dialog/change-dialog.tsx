import type { Plan } from '../../api/contracts.ts'
import { queryClient } from '../../api/query-client.ts'
import { request, withQuery } from '../../api/request.ts'
import type { Method } from '../../api/request.ts'
import { usePreview } from '../../api/use-preview.ts'
import { ErrorNotice } from '../error-notice.tsx'
import { ActionDialog } from './action-dialog.tsx'
import type { ActionDialogProps } from './action-dialog.tsx'
import { PlanNotice } from './plan-notice.tsx'

interface Props<Result> extends Omit<ActionDialogProps<Result>, 'run'> {
  readonly method: Exclude<Method, 'GET'>
  readonly resource: string
  /** Null while the form is incomplete. */
  readonly body?: object | null
  /** Replaces placeholders of `body` when the plan is applied, so that no preview sends or caches a password. */
  readonly secrets?: object
  /** Replaces `confirmName` for a change whose input decides whether it is destructive. */
  readonly confirmNameIfDestructive?: string
}

/** Shows the plan of a change while the user fills in the form, and applies exactly that plan. */
export function ChangeDialog<Result>(props: Props<Result>) {
  const { method, resource, body, secrets, confirmNameIfDestructive, children, ...dialog } = props
  const preview = usePreview<Plan>(`${resource}/dry-run`, body, method)
  const plan = preview.isSuccess && !preview.isFetching ? preview.data : null
  const run = async (): Promise<Result> => {
    const pinned = plan!.pinned as object | undefined
    try {
      return await request<Result>(
        method,
        withQuery(resource, { plan: plan!.id }),
        body && { ...body, ...pinned, ...secrets },
      )
    } catch (error) {
      void queryClient.invalidateQueries({ queryKey: ['preview'] })
      throw error
    }
  }
  return (
    <ActionDialog
      confirmName={plan?.isDestructive ? confirmNameIfDestructive : undefined}
      {...dialog}
      disabled={dialog.disabled === true || plan?.refusals.length !== 0}
      run={run}
    >
      {children}
      {plan !== null && <PlanNotice plan={plan} />}
      {preview.isError && <ErrorNotice error={preview.error} />}
      {body !== null && plan === null && !preview.isError && <p className="muted">Planning…</p>}
    </ActionDialog>
  )
}
