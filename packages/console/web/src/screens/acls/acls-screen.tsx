import { Plus, Trash2 } from 'lucide-react'
import type { Acl, AclList } from '../../api/contracts.ts'
import { useResource } from '../../api/use-resource.ts'
import { Badge } from '../../components/badge.tsx'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { Notice } from '../../components/notice.tsx'
import type { Column } from '../../components/table/columns.ts'
import { ListPage } from '../../components/table/list-page.tsx'
import { useUrlState } from '../../navigation/use-url-state.ts'
import { resourceOf, sentenceOf } from './acl-text.ts'
import { CreateAclDialog } from './create-acl-dialog.tsx'
import { DeleteAclDialog } from './delete-acl-dialog.tsx'

function Operation({ acl: { permission, operation } }: { acl: Acl }) {
  return (
    <Badge tone={permission === 'ALLOW' ? 'good' : 'danger'}>
      {permission === 'ALLOW' ? 'Allow' : 'Deny'} {operation}
    </Badge>
  )
}

const COLUMNS: Column<Acl>[] = [
  { title: 'Principal', value: (acl) => acl.principal, phoneDetail: (acl) => <Operation acl={acl} /> },
  {
    title: 'Operation',
    priority: 2,
    value: (acl) => `${acl.permission} ${acl.operation}`,
    cell: (acl) => <Operation acl={acl} />,
  },
  { title: 'Resource', value: resourceOf },
  { title: 'Host', width: 160, priority: 2, value: (acl) => acl.host },
  {
    title: 'Actions',
    hideTitle: true,
    width: 60,
    cell: (acl) => (
      <ActionButton
        label={`Delete ACL: ${sentenceOf(acl)}`}
        icon={Trash2}
        variant="quiet"
        clusterOperation="ALTER"
        dialog={(close) => <DeleteAclDialog acl={acl} onClose={close} />}
      />
    ),
  },
]

export function AclsScreen() {
  const query = useResource<AclList>('/acls')
  const [{ principal }, setUrlState] = useUrlState()
  const isEnabled = query.data?.enabled === true
  const create = (
    <ActionButton
      label="Create ACL"
      icon={Plus}
      variant="primary"
      allowed={isEnabled}
      clusterOperation="ALTER"
      dialog={(close) => <CreateAclDialog onClose={close} />}
    />
  )
  return (
    <ListPage
      title="ACLs"
      query={query}
      rows={(data) =>
        data.acls.filter((acl) => principal === undefined || [principal, 'User:*'].includes(acl.principal))
      }
      columns={COLUMNS}
      rowKey={sentenceOf}
      empty={principal === undefined ? 'There are no ACLs.' : `No ACL applies to ${principal}.`}
      actions={create}
    >
      {principal !== undefined && (
        <div className="row">
          <span>
            ACLs that apply to <code>{principal}</code>, including those of <code>User:*</code>
          </span>
          <button className="button" onClick={() => setUrlState({ principal: undefined })}>
            Show all ACLs
          </button>
        </div>
      )}
      {!isEnabled && (
        <Notice tone="info" title="Authorization is disabled: every client can do everything">
          <p>
            To enable it, run <code>kavka secure DIRECTORY --acls</code> or set <code>authorizer.class.name</code>.
          </p>
        </Notice>
      )}
    </ListPage>
  )
}
