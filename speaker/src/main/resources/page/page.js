// Polls the cluster's state, and fills the page.

const POLL_INTERVAL_MILLIS = 1000;
const STALE_MILLIS = 6000;
const REQUEST_TIMEOUT_MILLIS = 30000;

const searchField = document.getElementById('find');
const moveLog = new MoveLog();
let view = null;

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
  document.getElementById('problems').hidden = found.length === 0;
  document.getElementById('alert').hidden = found.length === 0;
  setText('#alert', count(found.length, 'problem', 'problems'));
  fill('problems', found, one =>
    [element('span', one.severity, one.code), one.subject, one.message, one.fix]);
  document.title = found.length ? `(${found.length}) Herald` : 'Herald';
}

function show() {
  if (!view) {
    return;
  }
  const query = searchField.value.trim().toLowerCase();
  const rows = query ? search(view.addresses, query) : view.addresses;
  const shown = new Set(rows.map(row => row.address));
  const isShown = move => !query || shown.has(move.address) || move.from === query;
  const recent = moveLog.recent(Date.now()).filter(isShown);
  const shares = rows.flatMap(row => row.shares);

  setText('#summary', summary(view));
  document.getElementById('filter').hidden = !query;
  setText('#filter span', `Showing ${rows.length} of ${countAddresses(view.addresses.length)}.`);
  showProblems(view.problems);
  drawTimeline(moveLog.moves.filter(isShown), recent);
  fill('addresses', rows, addressCells);
  document.getElementById('shares').hidden = shares.length === 0;
  fill('shares', shares, one =>
    [one.address, one.node, `${one.percent}%`, one.packets.toLocaleString(), one.bytes.toLocaleString()]);
  fill('pools', view.pools, pool => [
    pool.pool,
    usage(pool.assignedIPv4, pool.availableIPv4),
    usage(pool.assignedIPv6, pool.availableIPv6),
  ]);
  document.getElementById('ranges').hidden = view.ranges.length === 0;
  fill('ranges', view.ranges, pool =>
    [pool.pool, partOf(pool.free, pool.freeCount), partOf(pool.reserved, pool.reservedCount)]);
  drawPicture(view.nodes, rows, recent);
}

function showFreshness(problem) {
  setText('#freshness', problem ? `This page may be out of date. ${problem}` : 'Live');
  document.body.classList.toggle('stale', Boolean(problem));
}

async function poll() {
  const overdue = setTimeout(() => showFreshness('Waiting for a response.'), STALE_MILLIS);
  try {
    const response =
      await fetch('cluster', {cache: 'no-store', signal: AbortSignal.timeout(REQUEST_TIMEOUT_MILLIS)});
    if (!response.ok) {
      throw new Error((await response.text()) || `status ${response.status}`);
    }
    view = describeCluster(await response.json());
    moveLog.update(view, Date.now());
    show();
    showFreshness('');
  } catch (error) {
    showFreshness(`Retrying after this error: ${error.message}`);
  }
  clearTimeout(overdue);
  setTimeout(poll, POLL_INTERVAL_MILLIS);
}

document.getElementById('nodes').addEventListener('click', event => {
  const address = event.target.closest('[data-address]')?.dataset.address;
  if (address !== undefined) {
    searchField.value = searchField.value === address ? '' : address;
    show();
  }
});
searchField.addEventListener('input', show);
window.addEventListener('resize', show);
poll();
