import { Send } from 'lucide-react'
import { Fragment } from 'react'
import type { BrowsedRecord, TopicDetail } from '../../api/contracts.ts'
import { isBusy, path, withQuery } from '../../api/request.ts'
import { useResource } from '../../api/use-resource.ts'
import { CopyButton } from '../../components/copy-button.tsx'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { Dialog } from '../../components/dialog/dialog.tsx'
import { Loaded } from '../../components/loaded.tsx'
import { formatDateTime } from '../../format/times.ts'
import { isBinary, withVisibleControls } from './payload-formats.ts'
import { PayloadPreview } from './payload-preview.tsx'
import { PayloadView } from './payload-view.tsx'
import { ProduceDialog } from './produce-dialog.tsx'
import { ReadError } from './read-error.tsx'
import { TransactionBadge } from './transaction-state.tsx'

interface Props {
  readonly topic: TopicDetail
  readonly partition: string
  readonly offset: string
  readonly isolation: string | undefined
  readonly onClose: () => void
}

/** Loads the record again, because the list truncates large values and a link may name a record outside the list. */
export function RecordDialog({ topic, partition, offset, isolation, onClose }: Props) {
  const resource = path`/topics/${topic.name}/partitions/${partition}/records/${offset}`
  const query = useResource<BrowsedRecord>(withQuery(resource, { isolation }), false)
  return (
    <Dialog wide title={`Partition ${partition}, offset ${offset}`} onClose={onClose}>
      {isBusy(query.error) ? (
        <ReadError error={query.error} onRetry={() => void query.refetch()} />
      ) : (
        <Loaded query={query}>
          {(record) => (
            <div className="stack">
              <p className="muted">
                {record.timestampMs < 0
                  ? 'No timestamp'
                  : `${formatDateTime(record.timestampMs)} (${record.timestampMs})`}{' '}
                <TransactionBadge record={record} />
              </p>
              <PayloadView label="Key" payload={record.key} />
              <PayloadView label="Value" payload={record.value} />
              {record.headers.length > 0 && (
                <section className="field" aria-label="Headers">
                  <h3>Headers</h3>
                  <dl className="facts">
                    {record.headers.map(({ key, value }, index) => (
                      <Fragment key={index}>
                        <dt>
                          <code>{key}</code>
                        </dt>
                        <dd>
                          {value?.data && !isBinary(value) ? (
                            <code>{withVisibleControls(value.data)}</code>
                          ) : (
                            <PayloadPreview payload={value} />
                          )}
                        </dd>
                      </Fragment>
                    ))}
                  </dl>
                </section>
              )}
              <footer className="row">
                <CopyButton text={location.href} label="Copy link to this record" />
                <ActionButton
                  label="Resend"
                  icon={Send}
                  dialog={(close) => <ProduceDialog topic={topic} original={record} onClose={close} />}
                />
              </footer>
            </div>
          )}
        </Loaded>
      )}
    </Dialog>
  )
}
