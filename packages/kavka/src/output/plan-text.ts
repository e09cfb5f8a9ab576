import { visibleLine } from '@kavka/kernel'
import { isDestructive, refusalText } from '@kavka/operations'
import type { Effect, Plan, Refusal } from '@kavka/operations'

export function planText(plan: Pick<Plan<object, unknown>, 'summary' | 'effects' | 'unknown' | 'refusals'>): string {
  const lines = [
    ...plan.effects.map((effect) => `${markOf(effect)} ${effect.text}`),
    ...(plan.effects.length + plan.refusals.length === 0 ? ['Nothing changes.'] : []),
    ...plan.unknown.map((text) => `? ${text}`),
    ...plan.refusals.map((refusal) => `Refused: ${commandRefusalText(refusal)}`),
  ]
  return `${visibleLine(plan.summary)}:\n${lines.map((line) => `  ${visibleLine(line)}\n`).join('')}`
}

export function commandRefusalText(refusal: Refusal): string {
  return refusalText(refusal, (input) => `--${input.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`)
}

function markOf(effect: Effect): string {
  if (isDestructive({ effects: [effect] })) return '!'
  return { creates: '+', grants: '+', changes: '~' }[effect.kind as string] ?? '·'
}
