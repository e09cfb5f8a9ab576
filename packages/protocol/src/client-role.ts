/**
 * The part of Kavka that sends a request, as declared in the request header. A role selects a view of data that the
 * principal may read anyway, and grants no permission.
 */
export const ClientRole = {
  APPLICATION: 0,
  /** The link of another cluster. It sees the lost records and the copied offsets that are hidden from consumers. */
  REMOTE_LINK: 1,
  /** A link of this cluster. It compares and replaces committed offsets as they are stored. */
  LOCAL_LINK: 2,
  /** The console and its API, whose reads do not count as client traffic. */
  CONSOLE: 3,
} as const
