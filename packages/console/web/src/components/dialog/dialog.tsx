import { X } from 'lucide-react'
import { useId, useLayoutEffect, useRef } from 'react'
import type { ReactNode } from 'react'
import { createPortal } from 'react-dom'
import { IconButton } from '../icon-button.tsx'

/**
 * A modal dialog that is open while it is mounted. The browser keeps the focus inside the dialog and restores the
 * previous focus when the dialog closes.
 */
export function Dialog({
  title,
  wide,
  isLocked = false,
  onClose,
  children,
}: {
  title: string
  wide?: boolean | undefined
  /** Closing the dialog would not stop its action. */
  isLocked?: boolean
  onClose: () => void
  children: ReactNode
}) {
  const element = useRef<HTMLDialogElement>(null)
  const titleId = useId()
  useLayoutEffect(() => {
    const dialog = element.current!
    dialog.showModal()
    dialog.querySelector<HTMLElement>('form :is(input, select, textarea)')?.focus()
    return () => dialog.close()
  }, [])
  // The portal prevents the dialog from inheriting the styles of the table cell or card that opens it.
  return createPortal(
    <dialog
      ref={element}
      className={wide ? 'wide' : undefined}
      aria-labelledby={titleId}
      closedby={isLocked ? 'none' : 'closerequest'}
      onClose={(event) => event.target === element.current && onClose()}
    >
      <header>
        <h2 id={titleId}>{title}</h2>
        {!isLocked && <IconButton icon={X} label="Close" onClick={onClose} />}
      </header>
      {children}
    </dialog>,
    document.body,
  )
}
