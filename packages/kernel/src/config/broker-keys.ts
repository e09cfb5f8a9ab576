import { accessKeys } from './access-keys.ts'
import { bucketKeys } from './bucket-keys.ts'
import type { ConfigValues } from './config-table.ts'
import { consoleKeys } from './console-keys.ts'
import { schemaRegistryKeys } from './schema-registry-keys.ts'
import { restProxyKeys } from './rest-proxy-keys.ts'
import { controllerKeys } from './controller-keys.ts'
import { groupKeys } from './group-keys.ts'
import { logKeys } from './log-keys.ts'
import { networkKeys } from './network-keys.ts'
import { nodeTrustKeys } from './node-trust-keys.ts'
import { processKeys } from './process-keys.ts'
import { quotaKeys } from './quota-keys.ts'
import { rebalanceKeys } from './rebalance-keys.ts'
import { backupKeys } from './backup-keys.ts'
import { tieringKeys } from './tiering-keys.ts'
import { replicationKeys } from './replication-keys.ts'
import { saslKeys } from './sasl-keys.ts'
import { shareGroupKeys } from './share-group-keys.ts'
import { sharePartitionKeys } from './share-partition-keys.ts'
import { tlsKeys, tlsListenerKeys } from './tls-keys.ts'
import { traceKeys } from './trace-keys.ts'
import { transactionKeys } from './transaction-keys.ts'

/** Every key of `server.properties` that Kavka supports. */
export const brokerConfigKeys = {
  ...controllerKeys,
  ...processKeys,
  ...networkKeys,
  ...consoleKeys,
  ...schemaRegistryKeys,
  ...restProxyKeys,
  ...tlsKeys,
  ...tlsListenerKeys,
  ...saslKeys,
  ...nodeTrustKeys,
  ...logKeys,
  ...bucketKeys,
  ...replicationKeys,
  ...rebalanceKeys,
  ...tieringKeys,
  ...backupKeys,
  ...groupKeys,
  ...transactionKeys,
  ...accessKeys,
  ...quotaKeys,
  ...shareGroupKeys,
  ...sharePartitionKeys,
  ...traceKeys,
}

/** The parsed values of those keys on one node. */
export type BrokerConfig = ConfigValues<typeof brokerConfigKeys>
