import { Notice } from '../../components/notice.tsx'

export function UnresponsiveNotice({ brokers }: { brokers: readonly number[] }) {
  if (brokers.length === 0) return null
  return (
    <Notice tone="warning" title={`Broker${brokers.length === 1 ? '' : 's'} ${brokers.join(', ')} did not respond`}>
      <p>Records, sizes, groups and lag may be incomplete.</p>
    </Notice>
  )
}
