import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import type { BrowsedRecord, NewRecord, ProducedRecord, SubjectList, TopicDetail } from '../../api/contracts.ts'
import { path, request } from '../../api/request.ts'
import { ROOT_URL } from '../../api/root.ts'
import { useResource } from '../../api/use-resource.ts'
import { ActionDialog } from '../../components/dialog/action-dialog.tsx'
import { PairsEditor } from '../../components/pairs-editor.tsx'
import { PartitionField } from '../topic/partition-field.tsx'
import { draftOf, partOf, PayloadField, payloadOf } from './payload-field.tsx'
import type { PayloadDraft } from './payload-field.tsx'
import { announceProduced } from './produced-records.ts'

const EMPTY_TEXT: PayloadDraft = { encoding: 'utf8', value: '' }

export function ProduceDialog({
  topic,
  original,
  onClose,
}: {
  topic: TopicDetail
  original?: BrowsedRecord
  onClose: () => void
}) {
  const subjects = useResource<SubjectList>('/schemas', false).data?.subjects.map(({ subject }) => subject) ?? []
  const [keySubject, valueSubject] = [`${topic.name}-key`, `${topic.name}-value`]
  // A part uses its topic's subject, if there is one, until the user changes the part.
  const blank = (subject: string, otherwise: PayloadDraft): PayloadDraft =>
    subjects.includes(subject) ? { encoding: 'schema', value: '', schema: { subject } } : otherwise
  const [key = blank(keySubject, draftOf(null)), setKey] = useState(original && draftOf(original.key))
  const [value = blank(valueSubject, EMPTY_TEXT), setValue] = useState(original && draftOf(original.value))
  const [partition, setPartition] = useState(String(original?.partition ?? ''))
  const [headers, setHeaders] = useState<readonly (PayloadDraft & { key: string })[]>(
    original?.headers.map((header) => ({ key: header.key, ...draftOf(header.value) })) ?? [],
  )
  const record: NewRecord = {
    partition: partition === '' ? undefined : Number(partition),
    key: partOf(key),
    value: partOf(value),
    headers: headers.map((header) => ({ key: header.key, value: payloadOf(header) })),
  }
  return (
    <ActionDialog
      wide
      title={`${original === undefined ? 'Produce' : 'Resend'} to ${topic.name}`}
      submitLabel="Send"
      command={commands.produce(topic.name, record, ROOT_URL)}
      run={() => request<ProducedRecord>('POST', path`/topics/${topic.name}/records`, record)}
      describeResult={(result) => `Produced to partition ${result.partition} at offset ${result.offset}.`}
      onDone={announceProduced}
      onClose={onClose}
    >
      <PayloadField label="Key" rows={1} subjects={subjects} usualSubject={keySubject} draft={key} onChange={setKey} />
      <PayloadField
        label="Value"
        rows={6}
        subjects={subjects}
        usualSubject={valueSubject}
        draft={value}
        onChange={setValue}
      />
      <PairsEditor noun="header" pairs={headers} blank={{ key: '', ...EMPTY_TEXT }} onChange={setHeaders} />
      <PartitionField count={topic.partitions} none="Chosen by key" value={partition} onChange={setPartition} />
    </ActionDialog>
  )
}
