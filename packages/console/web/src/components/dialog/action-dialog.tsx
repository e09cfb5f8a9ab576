import { useMutation } from '@tanstack/react-query'
import { useRef, useState } from 'react'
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
  // `isPending` changes only with the next render, which can come after the second click of a double click.
  const isSubmitted = useRef(false)
  const action = useMutation({
    mutationFn: props.run,
    onError: () => void (isSubmitted.current = false),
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
            if (isBlocked || isSubmitted.current) return
            isSubmitted.current = true
            action.mutate()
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
            <button
              className={isDestructive ? 'button destructive' : 'button primary'}
              disabled={isBlocked}
              // A fast failure enables the button again before the second click.
              onClick={(event) => event.detail > 1 && event.preventDefault()}
            >
              {action.isPending ? 'Working…' : submitLabel}
            </button>
          </footer>
        </form>
      )}
    </Dialog>
  )
}
