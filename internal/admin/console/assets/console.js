'use strict'
// Refreshes the elements marked with data-live every two seconds. The console is usable without this script.
// Selecting text pauses only the element that has it, and never one with data-live="always", like a page's notices.

const pause = document.getElementById('pause')
const stale = document.getElementById('stale')
const pauseNotice = document.getElementById('paused')
let paused = false
let title = document.title
let refreshedAt = performance.now()

// The overview shows critical notices in the browser tab's title. To keep that title current, the page refreshes even
// in a background tab, though less often.
const isOverview = document.getElementById('live-overview') !== null
const hiddenIntervalMs = 30_000
const isDue = () => !document.hidden || (isOverview && performance.now() - refreshedAt >= hiddenIntervalMs)

const liveParts = [...document.querySelectorAll('[data-live]')]

/** @param {Element} part */
const isAlwaysLive = part => part.dataset.live === 'always'

// Closing a dialog returns focus to the button that opened it, so that button has to stay.
const isDialogOpen = () => document.querySelector(':popover-open') !== null

/** @param {Element} part */
function hasSelection(part) {
  const selection = getSelection()
  return !selection.isCollapsed && selection.containsNode(part, true)
}

// A browser drops a click if its target is replaced between the press and the release.
const isPressed = () => document.querySelector('[data-live] :active') !== null

/**
 * Returns the notice about what isn't being updated, or '' if everything is.
 * @returns {string}
 */
function pauseText() {
  if (paused) return 'Updates are paused until you select Resume, so this page may be out of date.'
  if (isDialogOpen()) return 'Updates are paused while the dialog is open, so this page may be out of date.'
  if (liveParts.some(part => !isAlwaysLive(part) && hasSelection(part))) return 'Updates are paused in the section where text is selected.'
  return ''
}

function showPause() {
  const text = pauseText()
  if (pauseNotice.textContent !== text) pauseNotice.textContent = text // a screen reader announces every change
  pauseNotice.hidden = !text
  document.title = (paused ? 'Paused – ' : '') + (stale.hidden ? '' : 'Out of date – ') + title
}

/**
 * Replaces the contents of `part` with those of `fresh`, then restores focus to the equivalent link or button.
 * @param {Element} part
 * @param {Element} fresh
 */
function replace(part, fresh) {
  const focused = document.activeElement
  const position = lookalikes(part, focused).indexOf(focused)

  part.replaceChildren(...fresh.childNodes)
  enhance(part)

  lookalikes(part, focused)[position]?.focus({ preventScroll: true })
}

/**
 * Returns the elements within `part` that have the same tag name and href as `element`.
 * @param {Element} part
 * @param {Element} element
 * @returns {Element[]}
 */
function lookalikes(part, element) {
  const withSameTag = [...part.querySelectorAll(element.localName)]
  return withSameTag.filter(other => other.getAttribute('href') === element.getAttribute('href'))
}

/**
 * Makes the contents of `node` equal to those of `fresh`. It keeps unchanged nodes, along with any selection in them.
 * @param {Node} node
 * @param {Node} fresh
 */
function patch(node, fresh) {
  const children = [...node.childNodes]
  const freshChildren = [...fresh.childNodes]

  freshChildren.forEach((freshChild, i) => {
    const child = children[i]
    if (!child) node.append(freshChild)
    else if (child.cloneNode().isEqualNode(freshChild.cloneNode())) patch(child, freshChild) // only their contents can differ
    else child.replaceWith(freshChild)
  })
  children.slice(freshChildren.length).forEach(child => child.remove())
}

/**
 * Shows a newer version of the page.
 * @param {Document} page
 */
function update(page) {
  if (isOverview) title = page.title

  if (!isDialogOpen()) {
    for (const part of liveParts) {
      const fresh = page.getElementById(part.id)
      if (!fresh) continue

      const isInUse = hasSelection(part) || isPressed()
      if (!isInUse) replace(part, fresh)
      else if (isAlwaysLive(part)) patch(part, fresh)
    }
    stale.textContent = page.getElementById('stale').textContent
  }
}

async function refresh() {
  showPause()
  if (paused || !isDue()) return
  refreshedAt = performance.now()

  try {
    // A relative URL would inherit any credentials in the page's URL, which fetch rejects.
    const url = location.origin + (document.body.dataset.url || location.pathname + location.search)
    const response = await fetch(url, { signal: AbortSignal.timeout(10_000) })
    const page = new DOMParser().parseFromString(await response.text(), 'text/html')
    const notice = page.getElementById('stale') // null if we got a rejection, a proxy error or a login page
    stale.hidden = notice !== null
    if (notice && !paused) update(page)
  } catch {
    stale.hidden = false
  }
  showPause()
}

async function keepFresh() {
  await refresh()
  setTimeout(keepFresh, 2000)
}

if (liveParts.length > 0) {
  pause.hidden = false
  pause.addEventListener('click', () => {
    paused = !paused
    pause.textContent = paused ? 'Resume' : 'Pause'
    showPause()
  })
  setTimeout(keepFresh, 2000)
}

// Submit the form that frees a lease only once. The listener is on the document because a refresh replaces the form.
document.addEventListener('submit', ({ target }) => {
  if (target.closest('#free')) target.querySelector('.danger').disabled = true
})

// After a refusal, a reload should show the lock instead of submitting the form again.
if (document.getElementById('not-freed')) history.replaceState(null, '', document.body.dataset.url)

// POST keeps the secrets in a pasted error out of the URL. Ids, names and paths use GET, in case a proxy blocks POST.
const uuidLength = 36
const maxLockKeyLength = 128
const searchForm = document.querySelector('form[role=search]')

/** @param {HTMLInputElement} input */
function mayHaveSecret(input) {
  const text = input.value.trim()
  const isOneWord = !/[\s"']/.test(text)
  const maxTypedLength = isOneWord ? maxLockKeyLength : uuidLength
  return text.length > maxTypedLength || /lockgw_|eyJ|\?.*=|bearer\s|:\s/i.test(text) // a key, a query string or a header
}

for (const form of [searchForm, ...document.querySelectorAll('form.audit')]) {
  form.addEventListener('submit', () => {
    form.method = [...form.querySelectorAll('input')].some(mayHaveSecret) ? 'post' : 'get'
  })
}

function addCopyButton(text) {
  const button = document.createElement('button')
  button.textContent = 'Copy'
  button.addEventListener('click', async () => {
    getSelection().selectAllChildren(text) // fallback for insecure pages, where the Clipboard API is unavailable
    await navigator.clipboard?.writeText(text.textContent)
    button.textContent = navigator.clipboard ? 'Copied' : 'Selected'
    setTimeout(() => { button.textContent = 'Copy' }, 2000)
  })
  const frame = document.createElement('div')
  frame.className = 'copyable'
  text.replaceWith(frame)
  frame.append(text, button)
}

/**
 * Makes a chart a single tab stop. The arrow keys, Home and End move between its linked bars.
 * @param {Element} chart
 */
function addArrowKeys(chart) {
  const bars = [...chart.querySelectorAll('a')]
  if (bars.length === 0) return

  const makeTabStop = stop => bars.forEach(bar => { bar.tabIndex = bar === stop ? 0 : -1 })
  makeTabStop(chart.querySelector('.selected a') ?? bars.at(-1))

  // Browsers show a bar's tooltip only on hover, so repeat it in the caption for keyboard users.
  const caption = document.createElement('span')
  caption.className = 'focused'
  chart.querySelector('figcaption').append(caption)
  chart.addEventListener('focusin', ({ target }) => {
    makeTabStop(target)
    caption.textContent = `${target.textContent}. Use ← and → for other bars.`
  })

  chart.addEventListener('keydown', event => {
    if (event.altKey || event.ctrlKey || event.metaKey) return // don't override browser shortcuts

    const current = bars.indexOf(event.target)
    const next = { ArrowLeft: current - 1, ArrowRight: current + 1, Home: 0, End: bars.length - 1 }[event.key]
    if (next === undefined) return

    event.preventDefault()
    bars[next]?.focus()
  })
}

/**
 * Adds copy buttons and keyboard navigation to newly loaded content.
 * @param {ParentNode} content
 */
function enhance(content) {
  content.querySelectorAll('[data-copy]').forEach(addCopyButton)
  content.querySelectorAll('.chart').forEach(addArrowKeys)
}

enhance(document)
