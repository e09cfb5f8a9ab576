import { Link } from '@tanstack/react-router'
import {
  Activity,
  ArrowLeftRight,
  Braces,
  Cable,
  Flame,
  Gauge,
  GitCommitHorizontal,
  Layers,
  Link2,
  Menu,
  Server,
  ShieldCheck,
  Shuffle,
  Trash2,
  UserRound,
  UsersRound,
  Vote,
  X,
} from 'lucide-react'
import { useState } from 'react'
import { useClusterPermissions } from '../api/cluster-permissions.ts'
import { IconButton } from '../components/icon-button.tsx'
import { Account } from './account.tsx'
import { Brand } from './brand.tsx'

/** A link is a path, a label, an icon, and the operation that its screen requires on the cluster. */
const SECTIONS = [
  {
    title: '',
    links: [
      ['/', 'Overview', Activity],
      ['/topics', 'Topics', Layers],
      ['/groups', 'Groups', UsersRound],
      ['/schemas', 'Schemas', Braces],
      ['/transactions', 'Transactions', GitCommitHorizontal],
      ['/trash', 'Trash', Trash2],
    ],
  },
  {
    title: 'Cluster',
    links: [
      ['/brokers', 'Brokers', Server],
      ['/quorum', 'Quorum', Vote, 'DESCRIBE'],
      ['/rebalancing', 'Rebalancing', Shuffle, 'DESCRIBE'],
      ['/reassignments', 'Reassignments', ArrowLeftRight, 'DESCRIBE'],
      ['/links', 'Links', Link2, 'DESCRIBE'],
      ['/clients', 'Clients', Cable, 'DESCRIBE'],
      ['/top', 'Top', Flame],
    ],
  },
  {
    title: 'Security',
    links: [
      ['/users', 'Users', UserRound, 'DESCRIBE'],
      ['/acls', 'ACLs', ShieldCheck, 'DESCRIBE'],
      ['/quotas', 'Quotas', Gauge, 'DESCRIBE_CONFIGS'],
    ],
  },
] as const

export function Sidebar() {
  const [isOpen, setOpen] = useState(false)
  const can = useClusterPermissions()
  const sections = SECTIONS.map(({ title, links }) => ({ title, links: links.filter((link) => can(link[3])) })).filter(
    ({ links }) => links.length > 0,
  )
  return (
    <header className="sidebar">
      <div className="sidebar-top">
        <Brand />
        <IconButton icon={isOpen ? X : Menu} label="Menu" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)} />
      </div>
      <div className="sidebar-menu" data-open={isOpen}>
        <nav aria-label="Main">
          {sections.map(({ title, links }) => (
            <div key={title}>
              {title && <p>{title}</p>}
              {links.map(([to, label, Icon]) => (
                <Link key={to} to={to} activeOptions={{ includeSearch: false }} onClick={() => setOpen(false)}>
                  <Icon /> {label}
                </Link>
              ))}
            </div>
          ))}
        </nav>
        <Account />
      </div>
    </header>
  )
}
