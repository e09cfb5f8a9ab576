import type { Route } from '@kavka/http'
import { clusterRoutes } from './admin/cluster-routes.ts'
import { configRoutes } from './admin/configs.ts'
import { groupRoutes } from './admin/group-routes.ts'
import { linkRoutes } from './admin/link-routes.ts'
import { placementRoutes } from './admin/placement-routes.ts'
import { securityRoutes } from './admin/security-routes.ts'
import { supervisorRoutes } from './admin/supervisor-routes.ts'
import { topicRoutes } from './admin/topic-routes.ts'
import { transactionRoutes } from './admin/transaction-routes.ts'
import { trashRoutes } from './admin/trash-routes.ts'
import type { ConsoleNode } from './console-node.ts'
import { explainingLostQuorum } from './lost-quorum.ts'
import { nodeRoute } from './node-route.ts'
import { overviewRoutes } from './overview/overview-routes.ts'
import { TimelineRecorder } from './overview/timeline-recorder.ts'
import { recordRoutes } from './records/record-routes.ts'
import { schemaRoutes } from './schemas/schema-routes.ts'

/** Also starts recording the timeline. Recording continues until the node stops. */
export function consoleRoutes(node: ConsoleNode): readonly Route[] {
  const recorder = new TimelineRecorder(node)
  return [
    nodeRoute(node),
    ...overviewRoutes(node, recorder),
    ...topicRoutes(node, recorder),
    ...recordRoutes(node),
    ...schemaRoutes(node),
    ...groupRoutes(node),
    ...configRoutes,
    ...clusterRoutes(node),
    ...placementRoutes,
    ...linkRoutes,
    ...transactionRoutes(node),
    ...trashRoutes(node),
    ...securityRoutes,
    ...supervisorRoutes(node),
  ].map((route) => explainingLostQuorum(node, route))
}
