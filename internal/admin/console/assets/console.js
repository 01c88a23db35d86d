'use strict'
// Replaces the parts of the page marked with data-live every two seconds. All else works without this.

const pause = document.getElementById('pause')
const stale = document.getElementById('stale')
let paused = false

// Nothing changes while a dialog is open or text is selected. A closed dialog returns the focus to its button,
// so that has to stay.
const isBusy = () => paused || document.hidden || document.querySelector(':popover-open') || isTextSelected(getSelection())
const isTextSelected = selection => !selection.isCollapsed && selection.anchorNode.parentElement?.closest('[data-live]')

function replace(part, fresh) {
  const focused = part.contains(document.activeElement) ? document.activeElement : null
  const selector = focused && `${focused.localName}[${focused.hasAttribute('href') ? `href="${CSS.escape(focused.getAttribute('href'))}"` : 'popovertarget'}]`
  part.replaceChildren(...fresh.childNodes)
  part.querySelectorAll('[data-copy]').forEach(addCopyButton)
  if (selector) part.querySelector(selector)?.focus({ preventScroll: true })
}

async function refresh() {
  if (isBusy()) return
  try {
    // A relative URL would inherit a password in the page's address, and fetch refuses that.
    const url = location.origin + (document.body.dataset.url || location.pathname + location.search)
    const response = await fetch(url, { signal: AbortSignal.timeout(10_000) })
    const page = new DOMParser().parseFromString(await response.text(), 'text/html')
    const notice = page.getElementById('stale') // missing in a refusal, a proxy's error and a login page
    stale.hidden = notice !== null
    if (!notice || isBusy()) return
    for (const part of document.querySelectorAll('[data-live]')) {
      const fresh = page.getElementById(part.id)
      if (fresh) replace(part, fresh)
    }
    stale.textContent = notice.textContent
  } catch {
    stale.hidden = false
  }
}

async function keepFresh() {
  await refresh()
  setTimeout(keepFresh, 2000)
}

if (document.querySelector('[data-live]')) {
  pause.hidden = false
  pause.addEventListener('click', () => {
    paused = !paused
    pause.textContent = paused ? 'Resume' : 'Pause'
  })
  setTimeout(keepFresh, 2000)
}

function addCopyButton(text) {
  const button = document.createElement('button')
  button.textContent = 'Copy'
  button.addEventListener('click', async () => {
    getSelection().selectAllChildren(text) // for browsers that only copy on secure pages
    await navigator.clipboard?.writeText(text.textContent)
    button.textContent = navigator.clipboard ? 'Copied' : 'Selected'
    setTimeout(() => { button.textContent = 'Copy' }, 2000)
  })
  const frame = document.createElement('div')
  frame.className = 'copyable'
  text.replaceWith(frame)
  frame.append(text, button)
}

document.querySelectorAll('[data-copy]').forEach(addCopyButton)
