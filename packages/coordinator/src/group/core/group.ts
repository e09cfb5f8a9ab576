import type { ClassicGroup } from './classic/classic-group.ts'
import type { ConsumerGroup } from './consumer/consumer-group.ts'
import type { StreamsGroup } from './streams/streams-group.ts'
import type { ShareGroup } from './share/share-group.ts'

/** All group types share one namespace of IDs. */
export type Group = ClassicGroup | ConsumerGroup | ShareGroup | StreamsGroup
