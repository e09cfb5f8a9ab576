/**
 * The cases in which a failed check is not a violation. Each one names information that a fault or the operator has
 * destroyed, and covers only the records that depend on it.
 */
export const exemptionNames = [
  /** A fault overwrote or erased the only intact copy of the batch. */
  'last copy destroyed',
  /** The operator went on without the only replicas that have the batch, or a fault destroyed them. */
  'replica given up',
  /** The batch precedes a loss in its partition, which can include the marker of its transaction. */
  'transaction marker lost',
  /** The transaction began before a coordinator's log lost records, and its outcome or its offset depends on them. */
  'coordinator state lost',
  /** The group had passed the offset before a shortened log assigned it again. */
  'offset reused',
  /** The offset was read or committed before its partition lost records. */
  'offset of lost records',
  /** A replica was away during the trim, and the leader that could have told it has stopped. */
  'trim missed by a replica',
  /** The replicas that knew of the trim were lost or given up after it. */
  'trim lost with its replicas',
  /** A fault has destroyed the replica's data, and the controller or the leader has yet to act on that. */
  'replica corrupted',
  /** The replica has missed a lossy election, and the leader has deleted all of its offsets with their epochs. */
  'epochs of deleted records',
  /** A fault kept the leader from the controller or from its successor for the whole timeout of the handover. */
  'handover timed out',
  /** Retention or DeleteRecords has removed every earlier batch of this producer from a replica. */
  'producer state deleted',
  /** The group had no unexpired offsets in this generation, so it can have been deleted and created again. */
  'group expired',
  /** A wall clock has jumped, so the coordinator cannot know the age of the offset. */
  'offset expired by a clock jump',
  /** The offset was in use before an unclean election, but was not stable on the replicas that could win. */
  'link: offset lost in an election',
  /** The offset precedes the operator's decision to copy across expired tombstones and markers. */
  'link: offset before a skip',
  /** A transaction that has lost its marker in one of those two ways holds the last stable offset below the record. */
  'link: behind a hanging transaction',
  /** A fault has damaged a disk, and set-aside records are not replicated. */
  'link: set-aside record destroyed',
] as const

export type ExemptionName = (typeof exemptionNames)[number]
