import type { Plan } from '../../api/contracts.ts'
import { CodeText } from '../code-text.tsx'
import { Notice } from '../notice.tsx'

export function PlanNotice({ plan: { effects, unknown, refusals, isDestructive } }: { plan: Plan }) {
  const texts = [...effects.map(({ text }) => text), ...unknown]
  return (
    <>
      {(texts.length > 0 || refusals.length === 0) && (
        <Notice
          tone={isDestructive || unknown.length > 0 ? 'warning' : 'info'}
          role="status"
          title={effects.length === 0 ? 'Nothing changes.' : 'Effects'}
        >
          {texts.map((text) => (
            <p key={text}>
              <CodeText text={text} />
            </p>
          ))}
        </Notice>
      )}
      {refusals.map(({ text }) => (
        <Notice key={text} tone="danger" role="alert" title={text} />
      ))}
    </>
  )
}
