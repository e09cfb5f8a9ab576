import { Link } from '@tanstack/react-router'

export function BrokerLink({ id }: { id: number }) {
  return (
    <Link to="/brokers/$id" params={{ id: String(id) }}>
      Broker {id}
    </Link>
  )
}
