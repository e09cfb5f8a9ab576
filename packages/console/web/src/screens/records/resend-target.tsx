import type { TopicDetail, TopicList } from '../../api/contracts.ts'
import { useResource } from '../../api/use-resource.ts'
import { Notice } from '../../components/notice.tsx'
import { SelectField } from '../../components/select-field.tsx'

/** The reason why the user cannot produce to the topic, or null. */
export function obstacleOf({ name, internal, link, authorizedOperations }: TopicDetail): string | null {
  if (internal || link !== undefined) return `Topic ${name} is read-only. Choose another topic.`
  return authorizedOperations.includes('WRITE') ? null : `Write on topic ${name} is denied. Choose another topic.`
}

interface Props {
  readonly source: string
  readonly value: string
  readonly obstacle: string | null
  readonly onChange: (topic: string) => void
}

export function ResendTarget({ source, value, obstacle, onChange }: Props) {
  const topics = useResource<TopicList>('/topics', false).data?.topics ?? []
  const writable = topics.filter(({ internal, link }) => !internal && link === undefined).map(({ name }) => name)
  const options = [...new Set([source, ...writable])].toSorted()
  return (
    <>
      <SelectField label="Topic" value={value} options={options} onChange={onChange} />
      {obstacle !== null && <Notice tone="neutral" title={obstacle} />}
    </>
  )
}
