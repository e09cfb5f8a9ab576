import type { KafkaClient } from '@kavka/client'
import type { Terminal } from '../../tool.ts'
import type { ShareGroupsOptions } from './checks.ts'

/** The shared context of all actions. */
export interface Context {
  readonly client: KafkaClient
  readonly options: ShareGroupsOptions
  readonly terminal: Terminal
  readonly timeoutMs: number
}
