import * as z from 'zod'

/** Part of every list that coordinators supply. */
export const completeness = z.object({
  incomplete: z.boolean().describe('A coordinator or the controller is unavailable, so entries may be missing'),
  unavailableBrokers: z.array(z.number()).describe('The brokers that did not answer'),
})

export type Completeness = z.infer<typeof completeness>
