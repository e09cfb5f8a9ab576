import { createRootRoute, createRoute, createRouter, lazyRouteComponent as lazy } from '@tanstack/react-router'
import type { RouteComponent } from '@tanstack/react-router'
import { withQuery } from './api/request.ts'
import { ROOT_PATH } from './api/root.ts'
import { ErrorNotice } from './components/error-notice.tsx'
import type { UrlState } from './navigation/use-url-state.ts'
import { App } from './shell/app.tsx'
import { NotFound } from './shell/not-found.tsx'

const root = createRootRoute({ component: App, validateSearch: (search) => search as UrlState })

function screen<const Path extends string>(path: Path, component: RouteComponent) {
  return createRoute({ getParentRoute: () => root, path, component })
}

export const router = createRouter({
  basepath: ROOT_PATH,
  routeTree: root.addChildren([
    screen(
      '/',
      lazy(() => import('./screens/overview/overview-screen.tsx'), 'OverviewScreen'),
    ),
    screen(
      '/topics',
      lazy(() => import('./screens/topics/topics-screen.tsx'), 'TopicsScreen'),
    ),
    screen(
      '/topics/$topic/{-$tab}',
      lazy(() => import('./screens/topic/topic-screen.tsx'), 'TopicScreen'),
    ),
    screen(
      '/trash',
      lazy(() => import('./screens/trash/trash-screen.tsx'), 'TrashScreen'),
    ),
    screen(
      '/groups',
      lazy(() => import('./screens/groups/groups-screen.tsx'), 'GroupsScreen'),
    ),
    screen(
      '/groups/$group/{-$tab}',
      lazy(() => import('./screens/group/group-screen.tsx'), 'GroupScreen'),
    ),
    screen(
      '/schemas',
      lazy(() => import('./screens/schemas/schemas-screen.tsx'), 'SchemasScreen'),
    ),
    screen(
      '/schemas/$subject',
      lazy(() => import('./screens/schemas/subject-screen.tsx'), 'SubjectScreen'),
    ),
    screen(
      '/transactions',
      lazy(() => import('./screens/transactions/transactions-screen.tsx'), 'TransactionsScreen'),
    ),
    screen(
      '/brokers',
      lazy(() => import('./screens/brokers/brokers-screen.tsx'), 'BrokersScreen'),
    ),
    screen(
      '/brokers/$id',
      lazy(() => import('./screens/brokers/broker-screen.tsx'), 'BrokerScreen'),
    ),
    screen(
      '/quorum',
      lazy(() => import('./screens/quorum/quorum-screen.tsx'), 'QuorumScreen'),
    ),
    screen(
      '/rebalancing',
      lazy(() => import('./screens/rebalancing/rebalancing-screen.tsx'), 'RebalancingScreen'),
    ),
    screen(
      '/reassignments',
      lazy(() => import('./screens/reassignments/reassignments-screen.tsx'), 'ReassignmentsScreen'),
    ),
    screen(
      '/links',
      lazy(() => import('./screens/links/links-screen.tsx'), 'LinksScreen'),
    ),
    screen(
      '/links/$link/{-$tab}',
      lazy(() => import('./screens/links/link-screen.tsx'), 'LinkScreen'),
    ),
    screen(
      '/clients',
      lazy(() => import('./screens/clients/clients-screen.tsx'), 'ClientsScreen'),
    ),
    screen(
      '/top',
      lazy(() => import('./screens/top/top-screen.tsx'), 'TopScreen'),
    ),
    screen(
      '/users',
      lazy(() => import('./screens/users/users-screen.tsx'), 'UsersScreen'),
    ),
    screen(
      '/acls',
      lazy(() => import('./screens/acls/acls-screen.tsx'), 'AclsScreen'),
    ),
    screen(
      '/quotas',
      lazy(() => import('./screens/quotas/quotas-screen.tsx'), 'QuotasScreen'),
    ),
  ]),
  // The default parses values as JSON, which would round a 64-bit number in a record filter.
  parseSearch: (search) => Object.fromEntries(new URLSearchParams(search)),
  stringifySearch: (search) => withQuery('', search),
  // A dialog or a search that was opened for one topic must not carry over to the next.
  defaultRemountDeps: ({ params }) => ({ ...params, tab: undefined }),
  defaultPreload: 'intent',
  defaultNotFoundComponent: NotFound,
  defaultErrorComponent: ErrorNotice,
})

// Once the first screen is up, the others load in the background. They then still open if the node dies or is upgraded.
const unsubscribe = router.subscribe('onResolved', () => {
  unsubscribe()
  for (const route of Object.values(router.routesById)) void route.options.component?.preload?.()
})

declare module '@tanstack/react-router' {
  interface Register {
    router: typeof router
  }
}
