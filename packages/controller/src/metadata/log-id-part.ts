import { logIdRecordCodec } from '@kavka/protocol'
import type { LogIdRecord } from '@kavka/protocol'
import type { ImagePart } from './image-part.ts'

/** Null below format level 5. Read the ID with `logIdOf`. */
export const logIdPart: ImagePart<string | null, { 'log-id': LogIdRecord }> = {
  empty: null,
  records: { 'log-id': { codec: logIdRecordCodec, replay: (_, { logId }) => logId } },
  snapshot: (logId) => (logId === null ? [] : [{ kind: 'log-id', logId }]),
}
