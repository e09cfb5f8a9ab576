import { useNavigate } from '@tanstack/react-router'
import { commands } from '../../api/contracts.ts'
import type { TopicDetail, Trash } from '../../api/contracts.ts'
import { path, request } from '../../api/request.ts'
import { useResource } from '../../api/use-resource.ts'
import { ActionDialog } from '../../components/dialog/action-dialog.tsx'
import { formatDuration } from '../../format/quantities.ts'

function undoText(trash: Trash | undefined): string {
  if (trash === undefined) return 'It can be restored only if the trash is enabled.'
  if (trash.disabledReason !== null) return 'The trash is disabled, so this cannot be undone.'
  return `You can restore it from the trash for ${formatDuration(trash.retentionMs)}, unless a broker needs the disk space.`
}

export function DeleteTopicDialog({ topic: { name }, onClose }: { topic: TopicDetail; onClose: () => void }) {
  const navigate = useNavigate()
  const trash = useResource<Trash>('/trash', false)
  return (
    <ActionDialog
      title={`Delete topic ${name}`}
      submitLabel="Delete"
      confirmName={name}
      command={commands.deleteTopic(name)}
      run={() => request('DELETE', path`/topics/${name}`)}
      onDone={() => void navigate({ to: '/topics' })}
      onClose={onClose}
    >
      <p>This deletes the topic and all its records on every broker. {undoText(trash.data)}</p>
    </ActionDialog>
  )
}
