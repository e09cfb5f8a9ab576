import { ArrowLeftRight, Plus } from 'lucide-react'
import type { TopicDetail } from '../../api/contracts.ts'
import { Card } from '../../components/card.tsx'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import type { Column } from '../../components/table/columns.ts'
import { DataTable } from '../../components/table/data-table.tsx'
import { numberColumn } from '../../components/table/number-column.ts'
import { sizeColumns } from '../../components/table/size-columns.ts'
import { ReassignDialog } from '../reassignments/reassign-dialog.tsx'
import { ReplicationFactorButton } from '../rebalancing/replication-factor-button.tsx'
import { AddPartitionsDialog } from './add-partitions-dialog.tsx'
import { Replicas } from './replicas.tsx'

export function PartitionsTab({ topic }: { topic: TopicDetail }) {
  const columns: Column<TopicDetail['partitionDetails'][number]>[] = [
    { title: 'Partition', width: 100, value: (row) => row.partition },
    { title: 'Replicas on brokers', value: (row) => row.leader, cell: (row) => <Replicas partition={row} /> },
    numberColumn('Start offset', (row) => row.startOffset, { width: 150, priority: 3 }),
    numberColumn('End offset', (row) => row.endOffset, { width: 150, priority: 2 }),
    ...sizeColumns<TopicDetail['partitionDetails'][number]>(topic.remoteBytes !== undefined, {
      width: 100,
      priority: 2,
    }),
    {
      title: 'Actions',
      hideTitle: true,
      width: 60,
      cell: ({ partition, replicas }) => (
        <ActionButton
          label={`Reassign partition ${partition}`}
          icon={ArrowLeftRight}
          variant="quiet"
          clusterOperation="ALTER"
          dialog={(close) => <ReassignDialog initial={{ topic: topic.name, partition, replicas }} onClose={close} />}
        />
      ),
    },
  ]
  const add = (
    <ActionButton
      label="Add partitions"
      icon={Plus}
      allowed={!topic.internal && topic.link === undefined && topic.authorizedOperations.includes('ALTER')}
      dialog={(close) => <AddPartitionsDialog topic={topic} onClose={close} />}
    />
  )
  return (
    <Card
      title="Partitions"
      actions={
        <>
          <ReplicationFactorButton topic={topic.name} initial={topic.replicationFactor} />
          {add}
        </>
      }
    >
      <DataTable
        label="Partitions"
        rows={topic.partitionDetails}
        columns={columns}
        order="Partition"
        rowKey={(row) => row.partition}
        empty="The topic has no partitions."
      />
    </Card>
  )
}
