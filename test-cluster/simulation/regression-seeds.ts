/** Seeds that once failed, with the cause. They are kept as regression tests. */
export interface RegressionSeed {
  readonly seed: number
  readonly found: string
  /**
   * The mutant that reverts the fix: `npm run sim -- --mutants --only 'NAME'`. If the order of events has changed,
   * another seed may be needed to detect it.
   */
  readonly bug?: string
  /**
   * Forces a high-intensity group run, because the seed originally failed in such a run. Without this flag, the seed
   * would select a low-intensity run.
   */
  readonly staysIntense?: true
  /** Set if the run changes voters. Other regression seeds keep a static quorum. */
  readonly changesVoters?: true
  /** Set if the run has the operator profile. Other regression seeds never choose that profile. */
  readonly hasOperator?: true
  /** Set if the run has tiered storage. Other regression seeds have no bucket. */
  readonly hasTiering?: true
  /** Set if the run has a continuous backup. It chooses all options like a new seed. */
  readonly hasBackup?: true
  /** Set if the run loads metadata snapshots in many time slices. */
  readonly loadsSlowly?: true
}

export const regressionSeeds: readonly RegressionSeed[] = [
  {
    seed: 9,
    bug: 'a restarted broker acts on stale metadata',
    found: 'P3: a restarted broker led with stale metadata and committed its tail without replication',
  },
  {
    seed: 26,
    bug: 'a restarted broker acts on stale metadata',
    found: 'P10: as before, with a new disk; followers truncated their whole logs',
  },
  {
    seed: 13,
    bug: 'a restarted broker acts on stale metadata',
    found: 'P13: as before, appending with old leader epochs',
  },
  { seed: 46, bug: 'a restarted broker acts on stale metadata', found: 'P10: as before, on four nodes' },
  {
    seed: 78,
    bug: 'the log of a deleted topic blocks the recreated topic',
    found: 'L1: a topic recreated while a broker was down stayed offline on that broker',
  },
  {
    seed: 71,
    bug: 'directory entries left by a killed process count as synced',
    found: 'S2: a power cut lost unsynced directory entries of a killed process, and the synced records in those files',
  },
  {
    seed: 2_123_265_179,
    bug: 'a recreated topic inherits the old high watermark',
    found: 'P16: a recreated topic inherited the checkpointed high watermark of the old topic',
  },
  { seed: 300_055, bug: 'a recreated topic inherits the old high watermark', found: 'P16: the same' },
  {
    seed: 1019,
    bug: 'directory entries left by a killed process count as synced',
    found: 'S2: a recreated segment was synced without its directory entry',
  },
  { seed: 155, found: 'P9, a false alarm: the content of a disk before its corruption was not counted' },
  {
    seed: 2_123_996_905,
    bug: 'the durable offset is not reported again after a truncation',
    found:
      'L1: records that replaced a truncated tail of the same length were not reported as durable, so a follower stayed out of the ISR',
  },
  { seed: 199, found: 'S2, a false alarm: the sync of a killed process failed without being observed' },
  { seed: 495, found: 'P2, a false alarm: rolling kills continued while the only other replica was on a wiped disk' },
  {
    seed: 800_157,
    bug: 'a disk read error escapes from an append as an exception',
    found: 'R18: an unreadable sector threw from an append instead of taking the log directory offline',
  },
  {
    seed: 820_206,
    found: 'P2, a false alarm: a previously armed fault hit the only intact replica while another disk was corrupt',
  },
  { seed: 830_000, found: 'L1, a false alarm: corruption that appeared only after healing was not repaired' },
  { seed: 840_300, found: 'P14, a false alarm: two changes of a partition in one entry were treated as one' },
  {
    seed: 2_135_866_648,
    found: 'P2, a false alarm: healing kept a voter down while the other replica had lost synced writes',
  },
  {
    seed: 2_135_863_984,
    bug: 'dropped leader epochs stay missing when the log start offset moves back',
    found: 'P11: after a kill, an unrecorded log start offset moved back below the leader epochs that it had dropped',
  },
  {
    seed: 2_135_865_150,
    bug: 'dropped leader epochs stay missing when the log start offset moves back',
    found: 'P11: the same',
  },
  {
    seed: 2_135_865_325,
    found:
      'P9, a false alarm: a process that died before syncing its recovered log made the checker forget earlier syncs',
  },
  {
    seed: 3_000_000_508,
    found: 'P2, a false alarm: a disk was corrupted while the only other replica was about to stop',
  },
  {
    seed: 3_300_000_115,
    bug: 'a broker is unfenced before it has replayed its fencing',
    found: 'G3: an isolated broker was unfenced before it knew the new leaders, and served stale offsets',
  },
  {
    seed: 3_300_000_092,
    found: 'P14, a false alarm: a reassignment completed in the step that added its new leader to the ISR',
  },
  { seed: 3_300_000_038, found: 'C7, a false alarm: the same' },
  {
    seed: 3_500_000_122,
    found: 'C7, a false alarm: a broker registered in the same entry in which another was fenced',
  },
  {
    seed: 4_200_000_691,
    bug: 'a removed replica stays the last known leader',
    found:
      'P2: a last known leader removed by a canceled reassignment was elected with an empty log when it was added again',
  },
  {
    seed: 4_200_000_135,
    bug: 'a replaced controller serves stale state',
    found: 'R17: a replaced controller reported an existing topic as missing',
  },
  {
    seed: 4_000_000_111,
    found: 'L1, a false alarm: a duplicate static member dropped partitions pending cooperative revocation',
  },
  {
    seed: 47,
    found: 'L1, a false alarm: a static member died after revoking partitions and before rejoining (KIP-345, KIP-429)',
  },
  {
    seed: 5_000_000_030,
    found: 'P18, a false alarm: a node had replayed the removal of a replica but not yet applied it',
  },
  {
    seed: 2_145_878_889,
    found: 'G2, a false alarm: a coordinator replaced during a pause completed a join phase that no member could sync',
  },
  {
    seed: 20_545,
    bug: 'retention renames files before its earlier renames are synced',
    found:
      'P13: retention renamed a segment of an idle log without a sync; a power cut restored it without its successor, and recovery truncated the rest',
  },
  {
    seed: 20_364,
    bug: 'an expired segment and its indexes are removed without a sync in between',
    found: 'S4: the directory entries of an expired segment and its indexes were lost separately',
  },
  {
    seed: 7025,
    bug: 'a truncation loses producer state below the log start offset',
    found: 'T2: a truncation lost producer state below the log start offset, which moved back after the next kill',
  },
  {
    seed: 20_665,
    found: 'C7, a false alarm: power failed between the clean shutdown marker and the end of the shutdown',
  },
  {
    seed: 2_145_879_183,
    found: 'P13, a false alarm: a disk lost a truncation and the later writes, and showed an older, intact log',
  },
  {
    seed: 7_001_236,
    found: 'P13, a false alarm: a log corrupted two restarts earlier was judged by its first sectors',
  },
  {
    seed: 81_378,
    found: 'S3, a false alarm: a normal follower truncation of a corrupt log was mistaken for emptying it',
  },
  {
    seed: 11_000_059,
    found: 'P2, a false alarm: a disk was corrupted while the other replica was isolated and about to leave the ISR',
  },
  {
    seed: 930_266,
    found: 'P9, a false alarm: a replica was removed and deleted its log while its acknowledgment was in flight',
  },
  {
    seed: 267,
    bug: 'records without a topic ID are assigned to the recreated topic',
    found: 'S9: records whose topic ID was lost in a power cut were assigned to the recreated topic',
  },
  {
    seed: 20_174,
    found:
      'P1, a false alarm: corruption known to one process was unknown to the next, which had no other record of the log content',
  },
  {
    seed: 20_013,
    found: 'T1, a false alarm: a producer that uses topic names continued its sequence in the recreated topic',
  },
  {
    seed: 11_001_562,
    bug: 'a replaced controller serves stale state',
    found: 'R17: a delayed fetch renewed the lease of a replaced controller',
  },
  {
    seed: 13_000_315,
    bug: 'a parked member is removed without a response',
    found: 'R18: a static member restarted before SyncGroup, and its timeout fired while its new ID was being written',
  },
  {
    seed: 13_001_872,
    found: 'P9, a false alarm: a producer got a repeated acknowledgment for records written before a disk was lost',
  },
  {
    seed: 14_000_650,
    found:
      'L1, a false alarm: a controller lost synced records while its own proposal was about to remove the only other replica, isolated from it, from the ISR',
  },
  { seed: 14_000_494, found: 'T1, a false alarm: clocks differed by more than an hour' },
  {
    seed: 20_001_728,
    bug: 'a rebuilt index overwrites the old one in place',
    found: 'S4: a torn time index was truncated for a rebuild, and a power cut lost the new content',
  },
  { seed: 20_003_728, found: 'P13, a false alarm: a misdirected sector contained a whole batch' },
  {
    seed: 20_003_696,
    bug: 'a producer snapshot is written after a replay found corruption',
    found:
      'T2: a replay that found corruption wrote a producer snapshot, so the next clean start considered the log intact; then L1: the last known leader was taken offline for its corruption, with no replacement',
  },
  { seed: 20_002_231, found: 'P18, a false alarm: a reassignment by topic name arrived after the topic was recreated' },
  {
    seed: 20_003_813,
    found: 'L1, a false alarm: a partition was reassigned to the one replica with undetected corruption',
  },
  {
    seed: 21_001_017,
    bug: 'a replaced coordinator serves stale state',
    found: 'G3: a coordinator that was isolated during a preferred leader election served a stale offset',
  },
  {
    seed: 30_013_254,
    found: 'S3, a false alarm: emptying a corrupt log removed records that retention had deleted everywhere',
  },
  {
    seed: 50_000_173,
    bug: 'a log with a corrupt topic ID is assigned to the recreated topic',
    found: 'S9: a corrupt partition.metadata left a log without a topic ID, and it was assigned to the recreated topic',
  },
  {
    seed: 50_002_231,
    bug: 'a read skips the lost end of a sealed segment',
    found: 'P7: a read skipped indexed records that the disk had lost at the end of a sealed segment',
  },
  {
    seed: 50_201_515,
    found: 'P9, a false alarm: a disk was lost between a commit and the response to a producer retry',
  },
  { seed: 31, found: 'L1, a false alarm: delayed data on a congested connection was overtaken by later data' },
  {
    seed: 81_005_635,
    found: 'C2, a false alarm: the first of two changes in one entry was checked against the min ISR of the second',
  },
  {
    seed: 81_009_024,
    bug: 'a failed sync of a deleted log is ignored',
    found: 'S5: a failed sync was ignored because its log had been deleted meanwhile',
  },
  {
    seed: 101_003_034,
    found:
      'P16, a false alarm: a process died from a metadata store failure and applied earlier commits in the same tick',
  },
  { seed: 101_000_670, found: 'R6, a false alarm: a paused node found itself elected in an epoch that had ended' },
  {
    seed: 102_008_885,
    bug: 'a replica briefly has no log while it follows the log start offset of the leader',
    found:
      'P3: an in-sync replica lost power while following the log start offset of its leader, and restarted with log end offset 0',
  },
  {
    seed: 103_004_134,
    bug: 'a retried batch is not looked up in the log',
    found:
      'T1: after a truncation, a leader knew only the last batch of a producer and rejected a retry as out of order',
  },
  {
    seed: 104_001_011,
    bug: 'a coordinator whose partition is being reassigned serves stale state',
    found: 'G3: a coordinator whose partition was reassigned served a stale offset until its metadata caught up',
  },
  {
    seed: 106_012_473,
    found:
      'P2, a false alarm: one of two voters rejected its disk, and the other, which could not be elected, was killed before the disk was replaced',
  },
  {
    seed: 109_005_070,
    bug: 'a time index entry that failed to be written counts as synced',
    found:
      'S4: the last time index entry of a sealed segment failed to be written but stayed in the page cache, and the next process counted it as synced',
  },
  {
    seed: 113_016_520,
    found:
      'P18, a false alarm: one entry reassigned a partition and deleted its topic, and an administrator saw the intermediate state',
  },
  {
    seed: 113_018_890,
    found:
      'P10, a false alarm: an out-of-sync replica followed a replaced leader and truncated records that the new leader had just committed',
  },
  { seed: 113_024_927, found: 'P10, a false alarm: the same' },
  {
    seed: 113_018_196,
    found: 'P5, a false alarm: a disk lost a truncation and the later writes, but not the high watermark checkpoint',
  },
  {
    seed: 113_103_284,
    found: 'P13, a false alarm: a misdirected sector held all of a batch except its offset, which no checksum covers',
  },
  {
    seed: 113_203_410,
    bug: 'a leader with a gap in its log loses the producer state after the gap',
    found:
      'T1: a leader with a gap in its log lost the producer state after the gap and rejected the next batch as out of order',
  },
  {
    seed: 113_239_541,
    bug: 'a leader with a gap in its log loses the producer state after the gap',
    found: 'T1: the same',
  },
  {
    seed: 113_224_301,
    found:
      'S3, a false alarm: both a log and the record of its synced position were corrupt, so corruption looked like a torn write',
  },
  {
    seed: 115_261_252,
    bug: 'a truncated time index entry is reused for the next record',
    found:
      'S4: a power cut restored a truncated time index entry, and a later start applied it to the new record at that offset',
  },
  {
    seed: 122_005_006,
    found:
      'P9, a false alarm: the log of a follower was corrupted and its process died while the leader still waited for its own sync',
  },
  {
    seed: 129_015_401,
    found: 'P9, a false alarm: a follower lost its disk and registered again before the leader knew',
  },
  {
    seed: 5_017,
    found:
      'S2, a false alarm: a sync failed during a truncation, and the process ended only after the observer had forgotten the truncated range',
  },
  { seed: 900_257, found: 'P11, a false alarm: the log grew between building a response and sending it' },
  {
    seed: 61_642,
    bug: 'a late response delivers share records that were rejected meanwhile',
    found: 'G9: a share fetch that waited for its acknowledgments delivered records that others had rejected meanwhile',
  },
  {
    seed: 30_431,
    staysIntense: true,
    found: 'G11, a false alarm: the response with an assignment was lost, and the member did not send a full heartbeat',
  },
  { seed: 292, found: 'S7, a false alarm: a coordinator wrote a group record while logs were being compared' },
  {
    seed: 727,
    bug: 'a group migrates while its coordinator lacks metadata of a topic',
    found:
      'G6: a coordinator without metadata for a topic migrated a classic group and lost the ownership of that topic',
  },
  {
    seed: 100_514,
    staysIntense: true,
    bug: 'a replaced coordinator keeps serving classic members',
    found: 'G6: a replaced coordinator let classic members keep partitions that its successor had reassigned',
  },
  {
    seed: 102_056,
    staysIntense: true,
    found: 'G6, a false alarm: a loading coordinator accepts every classic heartbeat',
  },
  {
    seed: 2_000_376,
    bug: 'files of a deleted log are removed before its rename is synced',
    found: 'P13: a power cut undid the rename of a deleted log but not its file deletions, and restored it with a gap',
  },
  {
    seed: 2_000_942,
    bug: 'the timer of a member ID from a previous group expires a member',
    found:
      'G6: a pending member ID of an empty classic group expired and removed its member, although the group had migrated since',
  },
  {
    seed: 4_000_764,
    staysIntense: true,
    bug: 'a new coordinator expires members that the previous one still serves',
    found:
      'G6: a replaced coordinator accepted a heartbeat, and its successor reassigned the partitions of that member too early',
  },
  {
    seed: 6_000_481,
    found:
      'P4, a false alarm: a replica proposed for the ISR restarted before its leader had a response, and reported a lower offset',
  },
  {
    seed: 6_001_038,
    bug: 'a late duplicate batch blocks later batches',
    found: 'T1: a late duplicate batch was rejected by the coordinator, which blocked the next batch of its producer',
  },
  {
    seed: 6_001_132,
    staysIntense: true,
    bug: 'an isolated loading coordinator accepts classic heartbeats forever',
    found: 'G6: an isolated loading coordinator accepted heartbeats of classic members that had been removed',
  },
  {
    seed: 85,
    bug: 'a member that is revoking during a migration gets the target epoch',
    found:
      'G8: a member that was revoking during a migration revoked another partition in the same epoch, and could still commit it',
  },
  {
    seed: 678,
    bug: 'a transaction index is used despite a checksum mismatch',
    found: 'T6: a flipped bit in a transaction index made committed records appear aborted',
  },
  {
    seed: 1394,
    bug: 'a group reuses epochs after a time as a classic group',
    found:
      'G8: a group downgraded to the generation of a lagging classic member, and another member got a reused epoch',
  },
  { seed: 2313, found: 'G6, a false alarm: a slow clock jumped ahead by seconds when an earlier timer fired' },
  {
    seed: 103_326,
    bug: 'a member is removed while its request is queued past the deadline',
    found: 'G6: a SyncGroup was queued past its deadline and got partitions in the write batch that removed its member',
  },
  {
    seed: 793_117_376,
    found: 'T2, a false alarm: a log knew the sequence of a producer of which retention had left only a marker',
  },
  { seed: 32, hasTiering: true, found: 'R18: a tier commit to the controller in the same process lacked its offsets' },
  {
    seed: 311,
    hasTiering: true,
    found: 'G11: an error of another partition kept a share fetch from returning a batch above its size limit',
  },
  {
    seed: 793_118_226,
    bug: 'a broker with stale metadata deletes a topic by name',
    found: 'R17: a deletion by name was retried while no controller was available, and deleted the recreated topic',
  },
  { seed: 353, hasBackup: true, found: 'B14: two restore points with times in the future stopped the expiry' },
  { seed: 6520, hasBackup: true, found: 'T1: local retention relied on an unsynced producer snapshot' },
  { seed: 5701, hasBackup: true, found: 'T1: local retention relied on a producer snapshot that recovery had removed' },
  {
    seed: 5515,
    hasBackup: true,
    found: 'C7, a false alarm: the checker expected a shutdown to close logs in the trash',
  },
  { seed: 7195, hasBackup: true, found: 'R18, a false alarm: the fault injector chose a log in the trash' },
  { seed: 663, hasBackup: true, found: 'D1: a follower erased diverged records below the local log of its leader' },
  { seed: 5655, hasBackup: true, found: 'D1: as before, with a log that ended below the local log of the leader' },
  { seed: 6807, hasBackup: true, found: 'D1: as before, by advancing its log start offset after it read the manifest' },
  { seed: 6813, hasBackup: true, found: 'D1: a new leader erased its diverged records below the end of the tier' },
  {
    seed: 6294,
    hasBackup: true,
    found: 'D5, a false alarm: a flipped byte destroyed the only stored log start offset',
  },
  {
    seed: 1107,
    hasBackup: true,
    bug: 'a tier leader with a backup deletes the manifest that its restored metadata lacks',
    found: 'D1: a committed upload one version ahead was taken for a failed one',
  },
  { seed: 422, hasBackup: true, found: 'B14: a hold without a running restore stopped the expiry' },
  { seed: 5849, hasBackup: true, found: 'B15: a crash lowered a restored log start offset to the start of its batch' },
  { seed: 5619, hasBackup: true, found: 'B8: after the adoption of a manifest, earlier obsolete objects stayed' },
  {
    seed: 8064,
    hasBackup: true,
    found: 'B11: a stale leader of a deleted topic merged two transactions, and both were aborted',
  },
  { seed: 50062, hasBackup: true, loadsSlowly: true, found: 'P3: an empty log in the last known ELR was moved back' },
  { seed: 8858, hasBackup: true, loadsSlowly: true, found: 'T1: local retention deleted batches that were retried' },
  { seed: 8233, hasBackup: true, loadsSlowly: true, found: 'T1: as before, with a snapshot from before the metadata' },
  { seed: 8101, hasBackup: true, loadsSlowly: true, found: 'P10: a follower truncated its corrupt, committed batch' },
  { seed: 60278, hasBackup: true, found: 'L1: the followers of a restored tiered topic waited for an upload' },
  { seed: 61025, hasBackup: true, loadsSlowly: true, found: 'S2: a deleted log reported unsynced records as durable' },
  { seed: 62012, hasBackup: true, loadsSlowly: true, found: 'P13: an impossible record count moved the log end' },
  { seed: 62222, hasBackup: true, loadsSlowly: true, found: 'B15: recovery took a copied gap for a corrupt offset' },
  { seed: 60144, hasBackup: true, loadsSlowly: true, found: 'D1: older metadata erased the tier of a restored topic' },
  { seed: 60762, hasBackup: true, found: 'D6, a false alarm: the reader committed an offset of a deleted topic' },
  { seed: 60936, hasBackup: true, loadsSlowly: true, found: 'D1, a false alarm: the writer reused a sequence number' },
  { seed: 65016, hasBackup: true, loadsSlowly: true, found: 'D3, a false alarm: a restore gave up the only marker' },
  { seed: 118584, hasBackup: true, loadsSlowly: true, found: 'B15, a false alarm: a later abort replaced a marker' },
  { seed: 880159, hasBackup: true, loadsSlowly: true, found: 'S4: a time lookup returned an offset below the tier' },
  { seed: 880358, hasBackup: true, found: 'S4: a time lookup skipped the offsets between the tier and the local log' },
  { seed: 881375, hasBackup: true, found: 'S4, a false alarm: the last record expired during the lookup' },
  { seed: 881735, hasBackup: true, loadsSlowly: true, found: 'G11: an idle share group kept a deleted start offset' },
  {
    seed: 885496,
    hasBackup: true,
    loadsSlowly: true,
    found: 'B10: a read below the log start offset changed the leader epoch of a batch',
  },
  { seed: 885536, hasBackup: true, loadsSlowly: true, found: 'G8: a migration did not fence a released partition' },
  { seed: 886066, hasBackup: true, loadsSlowly: true, found: 'T1, a false alarm: the retried batch was deleted' },
  { seed: 113, found: 'T2, a false alarm: after a restart, the checker ignored batches below the log start offset' },
  { seed: 10000000094, found: 'X5: the cleaner dropped segments that the disk had emptied, and the replica led' },
  { seed: 10000000323, found: 'X8: a repeated reversal failed while the source lacked a linked topic' },
  { seed: 10000001222, found: 'X2: a topic that was recreated during a leader change stopped as truncated' },
  { seed: 10000003393, found: 'X2: a source hid the empty batch of its lost records from a reversed link' },
  { seed: 10000013074, found: 'X9: a reversed link kept an ALLOW that was created during the command' },
  { seed: 10000013169, found: 'L1: reads of a stopped copy waited in a gap before the last stable offset' },
  { seed: 10000014083, found: 'X1: the model lacked the commit marker that a failover restores from a tier' },
  { seed: 10000014346, found: 'X2: the model missed DeleteRecords in a tier just before a reversal' },
  { seed: 10000015143, found: 'X1: the model lacked the commit marker that a new leader restores from a tier' },
  { seed: 10000016095, found: 'X9: new quotas were not copied while deletions were withheld' },
  { seed: 10000016382, found: 'X6: an interrupted reversal wrote offsets after its repetition' },
  { seed: 10000016432, found: 'X6: the model lacked an unclean election after a completed rewind' },
  { seed: 10000000078, found: 'X6: a reversed partition stored its log start offset only after a fetch' },
  { seed: 10000017749, found: 'X6: a reversal returned an offset to below the log start offset' },
  { seed: 10000018066, found: 'X6: a reversal did not adopt a share group that read no reversed topic' },
  { seed: 10000019359, found: 'X5: the empty replica of a reassignment confirmed a log that had lost synced records' },
  { seed: 10000030307, found: 'X4: the model lacked the deletion of a promoted topic between two attempts' },
  { seed: 10000036211, found: "P13: recovery kept another log's batch at the end of an overwritten segment" },
  { seed: 10000100203, found: 'X2: a link stopped after a leader change, because its last batch was empty' },
  {
    seed: 549,
    hasOperator: true,
    found:
      'D4: a flipped byte in partition.metadata made the only replica a stray, and an empty log reused its offsets',
  },
  {
    seed: 621,
    hasOperator: true,
    found: 'L1: the followers of a fully trimmed partition never joined the ISR after a restore with data loss',
  },
  {
    seed: 900162,
    hasOperator: true,
    hasTiering: true,
    hasBackup: true,
    found: 'B2: the model expected a restore to copy a chunk of deleted records',
  },
]
