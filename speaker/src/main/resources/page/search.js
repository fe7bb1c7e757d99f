// Selects the addresses, pending Services and problems that match the search field. It does not use the DOM.

/** Returns a key that is the same for every spelling of an IP address and sorts like it, or null for other text. */
function addressKey(text) {
  const hex = (digits, length) => digits.padStart(length, '0');
  if (/^(\d{1,3}\.){3}\d{1,3}$/.test(text)) {
    return '4' + text.split('.').map(part => hex(Number(part).toString(16), 3)).join('');
  }
  const halves = text.split('::').map(half => half ? half.split(':') : []);
  const given = halves.flat();
  const complete = halves.length === 1 ? given.length === 8 : halves.length === 2 && given.length < 8;
  return complete && given.every(group => /^[0-9a-f]{1,4}$/.test(group))
    ? '6' + [...halves[0], ...Array(8 - given.length).fill(''), ...(halves[1] || [])].map(group => hex(group, 4)).join('')
    : null;
}

/** Returns a test of whether an address is in one of a pool's ranges. */
function inPool(pool) {
  const ranges = list(pool.addresses).map(range => range.split('-').map(addressKey));
  return address => {
    const key = addressKey(address);
    return ranges.some(([first, last]) => first <= key && key <= last);
  };
}

/**
 * Returns the tests of an address's row and of a Service's name. A complete address, or the complete name of a
 * Service, a node or a pool, matches only itself, so default/web does not find default/web-0. A node matches the
 * addresses that it serves, and not those for which it stands by.
 */
function matcher(view, query) {
  const servers = row => [...row.owners, ...row.routers, ...row.shares.map(share => share.node)];
  const services = [...view.addresses.flatMap(row => row.services), ...pendingOf(view).map(one => one.service)];
  const key = addressKey(query);
  const pool = view.allocation?.ranges.find(one => one.pool === query);
  const contains = text => text.toLowerCase().includes(query);
  // A node or a pool can have the same name as a Service, which is then found as well.
  const named = service => service === query || service.endsWith(`/${query}`);
  const exactly = test => ({row: row => test(row) || row.services.some(named), service: named, exact: true});
  if (key && view.addresses.some(row => addressKey(row.address) === key)) {
    return exactly(row => addressKey(row.address) === key);
  }
  if (services.includes(query)) {
    return exactly(() => false);
  }
  if (view.nodes.some(node => node.name === query)) {
    return exactly(row => servers(row).includes(query));
  }
  if (pool) {
    const test = inPool(pool);
    return exactly(row => test(row.address));
  }
  return {row: row => [row.address, ...servers(row), ...row.services].some(contains), service: contains, exact: false};
}

function pendingOf(view) {
  return view.allocation?.pending ?? [];
}

/** Returns the items in their order, except that those which pass the test come first. */
function preferring(items, test) {
  return [...items.filter(test), ...items.filter(item => !test(item))];
}

/** Returns the matching `rows` of addresses, `pending` Services and `problems`. A Service of that very name is first. */
function search(view, query) {
  if (!query) {
    return {rows: view.addresses, pending: pendingOf(view), problems: view.problems};
  }
  const match = matcher(view, query);
  const named = service => service.endsWith(`/${query}`);
  const rows = preferring(view.addresses.filter(match.row), row => row.services.some(named))
    .map(row => ({...row, services: preferring(preferring(row.services, match.service), named)}));
  const pending = preferring(pendingOf(view).filter(one => match.service(one.service)), one => named(one.service));
  const subjects = new Set([query, ...rows.flatMap(row => [row.address, ...row.services]), ...pending.map(one => one.service)]);
  const problems = view.problems.filter(one => one.subject.split(/,? /).some(word => subjects.has(word) || named(word))
    || (!match.exact && `${one.code} ${one.subject}`.toLowerCase().includes(query)));
  return {rows, pending, problems, pendingFirst: pending.some(one => named(one.service))};
}
