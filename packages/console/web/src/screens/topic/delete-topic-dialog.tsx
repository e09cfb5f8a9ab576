import { useNavigate } from '@tanstack/react-router'
import { commands } from '../../api/contracts.ts'
import type { TopicDetail } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'

export function DeleteTopicDialog({ topic: { name }, onClose }: { topic: TopicDetail; onClose: () => void }) {
  const navigate = useNavigate()
  return (
    <ChangeDialog
      title={`Delete topic ${name}`}
      submitLabel="Delete"
      confirmName={name}
      command={commands.deleteTopic(name)}
      method="DELETE"
      resource={path`/topics/${name}`}
      onDone={() => void navigate({ to: '/topics' })}
      onClose={onClose}
    />
  )
}
