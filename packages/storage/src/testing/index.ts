/** Test support that the cluster simulation uses. */
export { indexProblemOf, segmentBasesIn, segmentContentOf } from './segment-index-rules.ts'
export type { SegmentContent, SegmentStage } from './segment-index-rules.ts'
export { LogFixture } from './log-fixture.ts'
export { durableContent } from './journaled-content.ts'
