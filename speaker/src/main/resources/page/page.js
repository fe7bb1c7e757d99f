// Polls the cluster's state, and fills the page.

const POLL_INTERVAL_MILLIS = 1000;
const STALE_MILLIS = 6000;
const REQUEST_TIMEOUT_MILLIS = 30000;

const searchField = document.getElementById('find');
const moveLog = new MoveLog();
let view = null;

/** Why the last request failed, or an empty string if it succeeded. */
let failure = '';

function summary({nodes: all, addresses: rows, allocatorNode}) {
  const number = rows.filter(row => !row.address.includes('/')).length;
  const role = allocatorNode?.allocator.holding ? 'allocates' : 'plans, and waits for the Lease';
  return `${count(all.length, 'node', 'nodes')}, ${countAddresses(number)}; `
    + (allocatorNode ? `${allocatorNode.name} ${role}`
      : anyUnknown(all) ? 'the allocator is unknown' : 'nobody allocates');
}

function addressCells(row) {
  const by = [row.presumption, ...row.announcers, ...row.routers.map(name => `${name} (BGP)`)];
  return [
    row.address,
    row.services.join(', '),
    row.unserved ? element('span', 'bad', 'nobody') : firstFew(by.filter(text => text)),
    row.standbys.map(name => row.liveStandbys.includes(name) ? name : `${name} (down)`).join(', '),
  ];
}

function usage(used, free) {
  return used + free > 0 && element('span', '',
    `${used} in use, ${free > 1e6 ? 'plenty' : free} free`, bar(used, used + free, free === 0 ? 'full' : ''));
}

/** Joins the first items of a list that has the given length, and says how many are missing. */
function partOf(items, length) {
  return items.join(', ') + (length > items.length ? ` and ${length - items.length} more` : '');
}

function showProblems(found) {
  const total = view.problems.length;
  document.getElementById('problems').hidden = found.length === 0;
  document.getElementById('alert').hidden = total === 0;
  setText('#alert', count(total, 'problem', 'problems'));
  fill('problems', found, one => [element('span', one.severity, one.code), one.subject, one.message, one.fix],
    found.length < total ? `The search hides ${total - found.length} more.` : '');
}

/** Shows what only the allocator knows, with its age if the allocator has not answered this time. */
function showAllocation(pending, query) {
  const known = view.allocation;
  const note = !known ? 'Unknown, because no allocator has answered.'
    : known.time < view.time ? `This is ${age(Date.now() - known.time)} old, because no allocator has answered since.` : '';
  document.getElementById('pending').hidden = pending.length === 0 && Boolean(known) && !(note && query);
  fill('pending', pending, one => [one.service, one.reason], note);
  fill('pools', known?.pools ?? [], pool => [
    pool.pool,
    usage(pool.assignedIPv4, pool.availableIPv4),
    usage(pool.assignedIPv6, pool.availableIPv6),
  ], note);
  document.getElementById('ranges').hidden = !known?.ranges.length;
  fill('ranges', known?.ranges ?? [], pool =>
    [pool.pool, partOf(pool.free, pool.freeCount), partOf(pool.reserved, pool.reservedCount)], note);
}

function show() {
  if (!view) {
    return;
  }
  const query = searchField.value.trim().toLowerCase();
  const {rows, pending, problems, pendingFirst} = search(view, query);
  const shown = new Set(rows.map(row => row.address));
  const isShown = move => !query || shown.has(move.address) || move.from === query;
  const recent = moveLog.recent(Date.now()).filter(isShown);
  const shares = rows.flatMap(row => row.shares);

  setText('#summary', summary(view));
  document.body.classList.remove('waiting');
  document.body.classList.toggle('searching', Boolean(query));
  document.body.classList.toggle('pending-first', Boolean(pendingFirst) || rows.length === 0);
  update(document.getElementById('notes'), view.notes.map(note => element('p', 'warning', note)));
  document.getElementById('filter').hidden = !query;
  setText('#filter span', `Showing ${rows.length} of ${countAddresses(view.addresses.length)}.`);
  showProblems(problems);
  showAllocation(pending, query);
  drawTimeline(moveLog.moves.filter(isShown), recent, view.addresses);
  fill('addresses', rows, addressCells);
  document.getElementById('shares').hidden = shares.length === 0;
  fill('shares', shares, one =>
    [one.address, one.node, `${one.percent}%`, one.packets.toLocaleString(), one.bytes.toLocaleString()]);
  drawPicture(view.nodes, rows, recent);
}

/** Says whether the page is live. If not, a banner that stays on the screen gives the age of the data. */
function showFreshness() {
  const millis = view ? Date.now() - view.time : 0;
  const stale = Boolean(failure) || millis > STALE_MILLIS;
  const problems = view?.problems.length;
  setText('#freshness', stale ? 'Not live' : view ? 'Live' : '');
  setText('#age', view ? `This page may be out of date: its data is ${age(millis)} old.` : 'The state of the cluster is unknown.');
  setText('#failure', failure || 'The last request has not been answered yet.');
  document.getElementById('outdated').hidden = !stale;
  document.body.classList.toggle('stale', stale);
  document.title = stale ? '(not live) Herald' : problems ? `(${problems}) Herald` : 'Herald';
}

async function poll() {
  try {
    const response =
      await fetch('cluster', {cache: 'no-store', signal: AbortSignal.timeout(REQUEST_TIMEOUT_MILLIS)});
    if (!response.ok) {
      throw new Error((await response.text()) || `status ${response.status}`);
    }
    view = describeCluster(await response.json(), view, Date.now());
    moveLog.update(view, Date.now());
    show();
    failure = '';
  } catch (error) {
    failure = error.message;
  }
  showFreshness();
  setTimeout(poll, POLL_INTERVAL_MILLIS);
}

/** Searches for this text, and keeps it in the page's URL so that it survives a reload. */
function find(text) {
  if (searchField.value !== text) {
    searchField.value = text;
  }
  show();
  history.replaceState(null, '', text ? `?${new URLSearchParams({find: text})}` : location.pathname);
}

document.querySelector('main').addEventListener('click', event => {
  const {address, moves} = event.target.closest('button')?.dataset ?? {};
  if (address !== undefined) {
    find(searchField.value === address ? '' : address);
  } else if (moves !== undefined) {
    toggleEvent(moves);
    show();
  }
});
document.getElementById('alert').addEventListener('click', () => find(''));
searchField.addEventListener('input', () => find(searchField.value));
searchField.value = new URLSearchParams(location.search).get('find') ?? '';
window.addEventListener('resize', show);
setInterval(showFreshness, POLL_INTERVAL_MILLIS);
poll();
