import type { LucideIcon } from 'lucide-react'
import { useState } from 'react'
import type { ReactNode } from 'react'
import { useClusterPermissions } from '../../api/cluster-permissions.ts'
import type { Acl } from '../../api/contracts.ts'
import { useSession } from '../../api/session.ts'

interface Props {
  readonly label: string
  readonly icon?: LucideIcon
  readonly variant?: 'primary' | 'danger' | 'quiet'
  /** False if the user's ACLs deny the action. */
  readonly allowed?: boolean
  /** The operation that the action requires on the cluster resource. */
  readonly clusterOperation?: Acl['operation']
  readonly dialog?: (close: () => void) => ReactNode
  /** Replaces `dialog` if the dialog must outlive the button. */
  readonly onOpen?: () => void
}

/**
 * A button that opens the dialog of an action that changes the cluster. The button is hidden in read-only mode and when
 * the user lacks permission.
 */
export function ActionButton({ label, icon: Icon, variant, allowed = true, clusterOperation, dialog, onOpen }: Props) {
  const [isOpen, setOpen] = useState(false)
  const { readOnly } = useSession()
  const can = useClusterPermissions()
  if (readOnly || !allowed || !can(clusterOperation)) return null
  const isIconOnly = variant === 'quiet'
  return (
    <>
      <button
        type="button"
        className={`button ${variant ?? ''}`}
        aria-haspopup="dialog"
        aria-label={label}
        title={isIconOnly ? label : undefined}
        onClick={onOpen ?? (() => setOpen(true))}
      >
        {Icon && <Icon />}
        {!isIconOnly && label}
      </button>
      {isOpen && dialog?.(() => setOpen(false))}
    </>
  )
}
