/** Tells a node's entries in a log or metadata directory from those of other programs. */
const NAMES = [
  // Partitions and the metadata log, also with the suffix of a directory that is not loaded.
  /[\w.-]+-\d+(\.[0-9a-f]{32}-[a-z]+)?/,
  /__cluster_metadata-0\..+/,
  /\d+\.journal|[0-9a-f]{32}\.trash/,
  /([a-z-]+-offsets?|topic-id|replay|scrub|stray)-checkpoint/,
  /\.?(space|metadata)-reserve(\.\d+)?/,
  /meta\.properties(\.backup)?|dynamic-quorum\.properties|first-users\.json|known-log-dirs|skip-unreadable-journal/,
  /advertised-host\.properties|acl-principals-checked/,
  /jwks-[0-9a-f]{64}\.json/,
  /\.(lock|process-lock|kafka_cleanshutdown|recovering-after-reboot|pending-rename-\d+)/,
]

export const DATA_ENTRY_NAMES = new RegExp(
  `^(${NAMES.map(({ source }) => source).join('|')})(\\.((next\\.)?tmp|replaced|[0-9a-f]+\\.corrupt))?$`,
)
