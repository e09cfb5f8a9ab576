export interface CutoverStep {
  readonly id:
    | 'copying'
    | 'lag'
    | 'access'
    | 'users'
    | 'offsets'
    | 'hidden-topics'
    | 'hidden-groups'
    | 'truncated-offsets'
    | 'expired-offsets'
    | 'unset-offsets'
    | 'higher-offsets'
    | 'skipped-offsets'
    | 'omitted-offsets'
    | 'group-settings'
    | 'consumers'
    | 'producers'
    | 'writable'
  /** `unknown` if the status has no evidence either way. */
  readonly state: 'done' | 'todo' | 'unknown'
  readonly text: string
  readonly command: string | null
}

export type Finding = Omit<CutoverStep, 'id'>

export const done = (text: string): Finding => ({ state: 'done', text, command: null })
export const todo = (text: string, command: string | null = null): Finding => ({ state: 'todo', text, command })
export const unknown = (text: string, command: string | null = null): Finding => ({ state: 'unknown', text, command })
