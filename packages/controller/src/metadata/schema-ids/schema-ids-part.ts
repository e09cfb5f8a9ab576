import { NO_RESERVATION, schemaIdReservationRecordCodec } from '@kavka/protocol'
import type { SchemaIdReservationRecord as Reservation } from '@kavka/protocol'
import type { ImagePart } from '../image-part.ts'

/** Empty below format level 5. Read the reservation with `reservedSchemaIds`. */
export const schemaIdsPart: ImagePart<Reservation, { 'schema-id-reservation': Reservation }> = {
  empty: NO_RESERVATION,
  records: {
    'schema-id-reservation': {
      codec: schemaIdReservationRecordCodec,
      replay: (_, { owner, floor, ceiling, gapCause, gap }) =>
        owner === '' && ceiling + gap === 0 ? NO_RESERVATION : { owner, floor, ceiling, gapCause, gap },
    },
  },
  snapshot: (reserved) => (reserved === NO_RESERVATION ? [] : [{ kind: 'schema-id-reservation', ...reserved }]),
}
