import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import type { ReactNode } from 'react'
import { queryClient } from '../../api/query-client.ts'
import { Command } from '../command.tsx'
import { ErrorNotice } from '../error-notice.tsx'
import { Notice } from '../notice.tsx'
import { TextField } from '../text-field.tsx'
import { Dialog } from './dialog.tsx'

export interface ActionDialogProps<Result> {
  readonly title: string
  readonly submitLabel: string
  /** The command line that does the same. */
  readonly command: string
  /** Marks the action as destructive: the user must type this name. */
  readonly confirmName?: string | undefined
  readonly disabled?: boolean
  readonly wide?: boolean
  readonly run: () => Promise<Result>
  /** Keeps the dialog open to report the result. */
  readonly describeResult?: (result: Result) => string
  readonly onDone?: (result: Result) => void
  readonly onClose: () => void
  readonly children?: ReactNode
}

export function ActionDialog<Result>(props: ActionDialogProps<Result>) {
  const { title, submitLabel, command, confirmName, describeResult, onClose } = props
  const [typedName, setTypedName] = useState('')
  const action = useMutation({
    mutationFn: props.run,
    onSuccess: (result) => {
      if (describeResult === undefined) onClose()
      props.onDone?.(result)
      void queryClient.invalidateQueries({ queryKey: ['resource'] })
    },
  })
  const isDestructive = confirmName !== undefined
  const isBlocked = props.disabled === true || action.isPending || (isDestructive && typedName !== confirmName)
  return (
    <Dialog title={title} wide={props.wide} isLocked={action.isPending} onClose={onClose}>
      {action.isSuccess && describeResult !== undefined ? (
        <div className="stack">
          <Notice tone="good" role="status" title={describeResult(action.data)} />
          <footer className="row">
            <button className="button primary" autoFocus onClick={onClose}>
              Done
            </button>
          </footer>
        </div>
      ) : (
        <form
          className="stack"
          onSubmit={(event) => {
            event.preventDefault()
            event.stopPropagation()
            if (!isBlocked) action.mutate()
          }}
        >
          {props.children}
          {isDestructive && (
            <TextField label={`Type ${confirmName} to confirm`} value={typedName} onChange={setTypedName} />
          )}
          <div className="field">
            <span className="caption muted">Equivalent command</span>
            <Command text={command} />
          </div>
          {action.isError && <ErrorNotice error={action.error} />}
          <footer className="row">
            <button type="button" className="button" disabled={action.isPending} onClick={onClose}>
              Cancel
            </button>
            <button className={isDestructive ? 'button destructive' : 'button primary'} disabled={isBlocked}>
              {action.isPending ? 'Working…' : submitLabel}
            </button>
          </footer>
        </form>
      )}
    </Dialog>
  )
}
