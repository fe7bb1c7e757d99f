// Helpers that build DOM elements. To prevent injection, data from the cluster is only ever inserted as text.

const MAX_ROWS = 300;

/** Creates an element. Each child is an element, or a string that becomes text. Falsy children are left out. */
function element(name, className, ...children) {
  const created = document.createElement(name);
  if (className) {
    created.className = className;
  }
  created.append(...children.filter(child => child));
  return created;
}

/** Gives `parent` these children. Only those that differ are replaced, so the focus and selected text survive a poll. */
function update(parent, children) {
  const old = [...parent.children];
  children.forEach((child, i) => {
    if (!old[i]) {
      parent.append(child);
    } else if (!old[i].isEqualNode(child)) {
      old[i].replaceWith(child);
    }
  });
  old.slice(children.length).forEach(child => child.remove());
}

function setText(selector, text) {
  const target = document.querySelector(selector);
  if (target.textContent !== text) {
    target.textContent = text;
  }
}

/**
 * Fills the table in the section `id` with one row per item. `cells` returns the strings or elements of a row.
 * A `note` is shown below the table, and replaces the word for an empty one.
 */
function fill(id, items, cells, note = '') {
  const labels = [...document.querySelectorAll(`#${id} th`)].map(th => th.textContent);
  update(document.querySelector(`#${id} tbody`), items.slice(0, MAX_ROWS).map(item =>
    element('tr', '', ...cells(item).map((content, i) => {
      const cell = element('td', '',
        typeof content === 'string' && content ? element('span', '', ...unbroken(content)) : content || '–');
      cell.dataset.label = labels[i];
      return cell;
    }))));
  const omitted = items.length > MAX_ROWS ? `${items.length - MAX_ROWS} more are not shown. ` : '';
  setText(`#${id} .note`, (omitted + note).trim() || (items.length === 0 ? 'None.' : ''));
}

/** Creates a progress bar. It is hidden from screen readers, because the text beside it gives the same value. */
function bar(value, max, className) {
  const created = element('progress', className);
  created.max = max;
  created.value = value;
  created.setAttribute('aria-hidden', 'true');
  return created;
}

function count(number, one, many) {
  return `${number} ${number === 1 ? one : many}`;
}

function age(millis) {
  const seconds = Math.max(0, Math.round(millis / 1000));
  return seconds < 120 ? `${seconds} s` : seconds < 7200 ? `${Math.floor(seconds / 60)} min` : `${Math.floor(seconds / 3600)} h`;
}

function countAddresses(number) {
  return count(number, 'address', 'addresses');
}

/** Splits text into children for `element`, so that a hyphenated name breaks only if it is longer than a line. */
function unbroken(text) {
  return text.split(/( )/).map(word => word.includes('-') ? element('span', 'name', word) : word);
}

function firstFew(names) {
  return names.slice(0, 3).join(', ') + (names.length > 3 ? ` and ${names.length - 3} more` : '');
}
