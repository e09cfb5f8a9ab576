import { ClientError } from '@kavka/client'

/** A redrive cannot continue. The message says why, and what was already sent. */
export class RedriveError extends ClientError {}
