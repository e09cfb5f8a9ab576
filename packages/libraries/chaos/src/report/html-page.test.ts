import { escapeHtml, htmlPage, htmlTable } from './html-page.ts'

test('escapes the title, the headline and table cells', () => {
  const text = '<b>"a" & b'
  const page = htmlPage({ title: text, outcome: 'violated', headline: text, body: htmlTable([text], [[text]]) })
  expect(escapeHtml(text)).toBe('&lt;b&gt;&quot;a&quot; &amp; b')
  expect(page).not.toContain('<b>')
  expect(page).toContain(`<td>${escapeHtml(text)}</td>`)
})
