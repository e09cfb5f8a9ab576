import { Link, useParams } from '@tanstack/react-router'
import { Plus } from 'lucide-react'
import { Fragment } from 'react'
import type { SubjectDetail } from '../../api/contracts.ts'
import { path, withQuery } from '../../api/request.ts'
import { useResource } from '../../api/use-resource.ts'
import { Badge } from '../../components/badge.tsx'
import { Card } from '../../components/card.tsx'
import { CopyButton } from '../../components/copy-button.tsx'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { Loaded } from '../../components/loaded.tsx'
import { PageHeader } from '../../components/page-header.tsx'
import { SelectField } from '../../components/select-field.tsx'
import { SCHEMA_TYPE_NAMES } from '../../format/schema-types.ts'
import { useUrlState } from '../../navigation/use-url-state.ts'
import { RegisterDialog } from './register-dialog.tsx'
import { VersionDiff } from './version-diff.tsx'
import './schemas.css'

const REFRESH_MS = 10_000

export function SubjectScreen() {
  const { subject } = useParams({ from: '/schemas/$subject' })
  const [{ version }] = useUrlState()
  const query = useResource<SubjectDetail>(withQuery(path`/schemas/${subject}`, { version }), REFRESH_MS)
  const type = query.data?.schemaType
  return (
    <>
      <PageHeader
        title={subject}
        parent={<Link to="/schemas">Schemas</Link>}
        badges={type && <Badge tone="info">{SCHEMA_TYPE_NAMES[type]}</Badge>}
      >
        {query.data && (
          <ActionButton
            label="New version"
            icon={Plus}
            variant="primary"
            dialog={(close) => <RegisterDialog base={query.data} onClose={close} />}
          />
        )}
      </PageHeader>
      <Loaded query={query}>{(detail) => <Version detail={detail} />}</Loaded>
    </>
  )
}

function Version({ detail }: { detail: SubjectDetail }) {
  const [{ compare = '' }, setState] = useUrlState()
  const versions = detail.versions.toReversed().map(String)
  const others = versions.filter((one) => one !== String(detail.version))
  const other = others.includes(compare) ? Number(compare) : null
  return (
    <>
      <div className="row">
        <SelectField
          label="Version"
          value={String(detail.version)}
          options={versions}
          onChange={(version) => setState({ version })}
        />
        {others.length > 0 && (
          <SelectField
            label="Compare with"
            value={other === null ? '' : compare}
            options={[['', 'None'], ...others.map((one) => [one, `Version ${one}`] as const)]}
            onChange={(one) => setState({ compare: one })}
          />
        )}
      </div>
      {other === null ? (
        <Card title={`Version ${detail.version}`} actions={<CopyButton text={detail.text} label="Copy schema" />}>
          <Facts detail={detail} />
          <pre className="schema-text" tabIndex={0}>
            {detail.text}
          </pre>
        </Card>
      ) : (
        <VersionDiff
          subject={detail.subject}
          from={Math.min(other, detail.version)}
          to={Math.max(other, detail.version)}
        />
      )}
    </>
  )
}

function Facts({ detail }: { detail: SubjectDetail }) {
  // A reference without a context names a subject in the context of its referrer.
  const context = /^:\.[^:]+:/.exec(detail.subject)?.[0] ?? ''
  return (
    <dl className="facts schema-facts">
      <dt>Schema ID</dt>
      <dd>{detail.id}</dd>
      <dt>GUID</dt>
      <dd>
        <code>{detail.guid}</code>
      </dd>
      <dt>Compatibility</dt>
      <dd>{detail.compatibilityLevel ?? 'Unknown'}</dd>
      {detail.references.map(({ name, subject, version }, index) => (
        <Fragment key={index}>
          <dt>Reference</dt>
          <dd>
            <Link
              to="/schemas/$subject"
              params={{ subject: subject.startsWith(':.') ? subject : context + subject }}
              search={{ version: String(version) }}
            >
              {subject}, version {version}
            </Link>
            {name !== subject && ` as ${name}`}
          </dd>
        </Fragment>
      ))}
    </dl>
  )
}
