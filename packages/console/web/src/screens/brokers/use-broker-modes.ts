import { useClusterPermissions } from '../../api/cluster-permissions.ts'
import type { Placement } from '../../api/contracts.ts'
import { useResource } from '../../api/use-resource.ts'

export type BrokerMode = Placement['modes'][number]['mode']

/** The brokers that are in maintenance or leave the cluster. */
export function useBrokerModes(): ReadonlyMap<number, BrokerMode> {
  const mayDescribe = useClusterPermissions()('DESCRIBE')
  const modes = useResource<Placement>(mayDescribe ? '/placement' : null).data?.modes ?? []
  return new Map(modes.map(({ broker, mode }) => [broker, mode]))
}
