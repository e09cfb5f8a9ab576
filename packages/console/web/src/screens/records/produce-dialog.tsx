import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import type { BrowsedRecord, NewRecord, ProducedRecord, SubjectList, TopicDetail } from '../../api/contracts.ts'
import { ApiError, path, request } from '../../api/request.ts'
import { ROOT_URL } from '../../api/root.ts'
import { useResource } from '../../api/use-resource.ts'
import { ActionDialog } from '../../components/dialog/action-dialog.tsx'
import { Notice } from '../../components/notice.tsx'
import { PartitionField } from '../topic/partition-field.tsx'
import { HeadersField } from './headers-field.tsx'
import type { HeaderDraft } from './headers-field.tsx'
import { draftOf, partOf, PayloadField, payloadOf } from './payload-field.tsx'
import type { PayloadDraft } from './payload-field.tsx'
import { announceRecordChange } from './record-changes.ts'
import { obstacleOf, ResendTarget } from './resend-target.tsx'

const EMPTY_TEXT: PayloadDraft = { encoding: 'utf8', value: '' }

function describeProduced({ positions, ...first }: ProducedRecord): string {
  const places = (positions ?? [first]).map(({ partition, offset }) => `partition ${partition} at offset ${offset}`)
  return `Produced to ${new Intl.ListFormat('en').format(places)}.`
}

async function produce(topic: string, record: NewRecord, onUnconfirmed: () => void): Promise<ProducedRecord> {
  try {
    return await request<ProducedRecord>('POST', path`/topics/${topic}/records`, record)
  } catch (error) {
    // Only a 4xx status proves that the record was rejected.
    if (!(error instanceof ApiError && error.status >= 400 && error.status < 500)) {
      onUnconfirmed()
      announceRecordChange()
    }
    throw error
  }
}

interface Props {
  readonly topic: TopicDetail
  readonly original?: BrowsedRecord
  readonly onClose: () => void
}

export function ProduceDialog({ topic: source, original, onClose }: Props) {
  const [name, setName] = useState(source.name)
  const other = useResource<TopicDetail>(name === source.name ? null : path`/topics/${name}`, false).data
  const topic = name === source.name ? source : other
  const obstacle = topic === undefined ? null : obstacleOf(topic)
  const [mayBeWritten, setMayBeWritten] = useState(false)
  const subjects = useResource<SubjectList>('/schemas', false).data?.subjects.map(({ subject }) => subject) ?? []
  // A part uses its topic's subject, if there is one, until the user changes the part.
  const blank = (subject: string, otherwise: PayloadDraft): PayloadDraft =>
    subjects.includes(subject) ? { encoding: 'schema', value: '', schema: { subject } } : otherwise
  const [key = blank(`${name}-key`, draftOf(null)), setKey] = useState(original && draftOf(original.key))
  const [value = blank(`${name}-value`, EMPTY_TEXT), setValue] = useState(original && draftOf(original.value))
  const [partition, setPartition] = useState(String(original?.partition ?? ''))
  const [headers, setHeaders] = useState<readonly HeaderDraft[]>(
    original?.headers.map((header) => ({ key: header.key, value: draftOf(header.value) })) ?? [],
  )
  const record: NewRecord = {
    partition: partition === '' ? undefined : Number(partition),
    key: partOf(key),
    value: partOf(value),
    headers: headers.map((header) => ({ key: header.key, value: payloadOf(header.value) })),
  }
  const chooseTopic = (one: string) => {
    setName(one)
    setPartition(one === source.name ? String(original?.partition) : '')
  }
  const keyField = { subjects, usualSubject: `${name}-key`, draft: key, onChange: setKey }
  const valueField = { subjects, usualSubject: `${name}-value`, draft: value, onChange: setValue }
  return (
    <ActionDialog
      wide
      title={`${original === undefined ? 'Produce' : 'Resend'} to ${name}`}
      submitLabel={mayBeWritten ? 'Send again' : 'Send'}
      disabled={obstacle !== null}
      command={commands.produce(name, record, ROOT_URL)}
      run={() => produce(name, record, () => setMayBeWritten(true))}
      describeResult={describeProduced}
      onDone={announceRecordChange}
      onClose={onClose}
    >
      {original && <ResendTarget source={source.name} value={name} obstacle={obstacle} onChange={chooseTopic} />}
      <PayloadField clearsToNull label="Key" rows={1} {...keyField} />
      <PayloadField label="Value" rows={6} {...valueField} />
      <HeadersField headers={headers} onChange={setHeaders} />
      <PartitionField count={topic?.partitions ?? 0} none="Chosen by key" value={partition} onChange={setPartition} />
      {mayBeWritten && (
        <Notice tone="warning" role="alert" title="The record may have been written">
          <p>No confirmation arrived. Look at the newest records of the topic before you send it again.</p>
        </Notice>
      )}
    </ActionDialog>
  )
}
