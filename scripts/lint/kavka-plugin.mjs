// Kavka's own rules for oxlint.

const LOOPS = new Set(['ForStatement', 'ForInStatement', 'ForOfStatement', 'WhileStatement', 'DoWhileStatement'])

/**
 * Node.js 26 miscompiles a loop that uses a local number while a closure changes it: the loop continues with a stale
 * value. Kavka's commands turn that optimization off, but its libraries run in the user's process.
 */
const noCapturedLoopCounter = {
  create: (context) => ({
    'Program:exit'() {
      // V8 keeps the variables of blocks and modules in another way.
      const locals = context.sourceCode.scopeManager.scopes
        .filter((scope) => scope.type === 'function')
        .flatMap((scope) => scope.variables)
      for (const variable of locals) {
        const use = riskyUseOf(variable)
        if (use === undefined) continue
        const message = `Node.js 26 can miscompile this loop, because a closure changes \`${variable.name}\`. Keep it in an object.`
        context.report({ node: use.identifier, message })
      }
    },
  }),
}

function riskyUseOf({ references, scope }) {
  const writers = references
    .filter((reference) => reference.isWrite() && mayBeNumber(reference.writeExpr))
    .map(({ from }) => from.variableScope)
    .filter((writer) => writer !== scope)
  return references.find(
    ({ identifier, from }) =>
      writers.some((writer) => writer !== from.variableScope) && isInLoop(identifier, from.variableScope.block),
  )
}

/** The expression of `++` is absent. */
function mayBeNumber(expression) {
  if (expression?.type === 'Literal') return typeof expression.value === 'number'
  if (expression?.type === 'ConditionalExpression')
    return [expression.consequent, expression.alternate].some(mayBeNumber)
  return !/^(New|Array|Object|ArrowFunction)Expression$|^TemplateLiteral$/.test(expression?.type ?? '')
}

function isInLoop(node, owner) {
  return node !== owner && (LOOPS.has(node.type) || isInLoop(node.parent, owner))
}

export default { meta: { name: 'kavka' }, rules: { 'no-captured-loop-counter': noCapturedLoopCounter } }
