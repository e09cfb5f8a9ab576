import { escapeHtml, htmlFinding, htmlPage, htmlTable } from './html-page.ts'

test('escapes the title, the headline, findings and table cells', () => {
  const text = '<b>"a" & b'
  const page = htmlPage({
    title: text,
    dateMs: 0,
    outcome: 'violated',
    headline: text,
    body: htmlTable([text], [[text]]) + htmlFinding(text, { [text]: text }),
  })
  expect(escapeHtml(text)).toBe('&lt;b&gt;&quot;a&quot; &amp; b')
  expect(page).not.toContain('<b>')
  expect(page).toContain(`<td>${escapeHtml(text)}</td>`)
})
