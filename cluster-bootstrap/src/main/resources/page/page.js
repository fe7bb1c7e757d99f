'use strict';

// Polls the cluster's state. To prevent injection, data from the cluster is only inserted as text.

const POLL_INTERVAL_MILLIS = 2000;
const MAX_ROWS = 300;
const CHECK_NODE =
  'check whether that node has lost power or its network, hangs, or has Kubernetes stopped';

/** All takeovers seen since the page opened. The allocator keeps only each address's last. */
const takeovers = new Map();

let cluster = null;

function list(value) {
  return Array.isArray(value) ? value : [];
}

function element(name, text, className) {
  const created = document.createElement(name);
  created.textContent = text;
  if (className) {
    created.className = className;
  }
  return created;
}

/** Replaces the rows of a section's table, if anything changed. A cell is a string or an element. */
function fill(id, rows) {
  const section = document.getElementById(id);
  const labels = [...section.querySelectorAll('th')].map(th => th.textContent);
  const body = document.createElement('tbody');
  for (const row of rows.slice(0, MAX_ROWS)) {
    const line = body.insertRow();
    row.forEach((content, i) => {
      const cell = line.insertCell();
      cell.dataset.label = labels[i];
      cell.append(content === '' ? '–' : content);
    });
  }
  const old = section.querySelector('tbody');
  if (!old.isEqualNode(body)) {
    old.replaceWith(body);
  }
  const note = section.querySelector('.note');
  if (note) {
    note.textContent = rows.length > MAX_ROWS ? `${rows.length - MAX_ROWS} more are not shown.`
      : rows.length === 0 ? 'None.' : '';
  }
}

function count(number, one, many) {
  return `${number} ${number === 1 ? one : many}`;
}

/** Returns the cluster's members and the nodes that are down, sorted by name. */
function nodes() {
  const named = new Map(list(cluster.speakers).map(report => [
    report.lane.replace(/:\d+#.*$/, '').replace(/^\[|\]$/g, ''), report.node]));
  const all = list(cluster.members).map(member =>
    describeNode(named.get(member.host) || member.host, member.state || {}, member.silence || ''));
  // A node that is down soon stops being a member.
  downNodes(all).forEach((evidence, name) => {
    if (!all.some(node => node.name === name)) {
      all.push(describeNode(name, {}, evidence));
    }
    all.filter(node => node.name === name && node.silence).forEach(node => node.down = evidence);
  });
  for (const node of all.filter(one => one.silence)) {
    const away = all.some(other => other.standsInFor.includes(node.name));
    node.status = node.down ? 'down' : away ? 'silent' : 'unknown';
  }
  return all.sort((a, b) => a.name.localeCompare(b.name, 'en', {numeric: true}));
}

/** The values of `status` are those of `herald status`. */
function describeNode(name, state, silence) {
  return {
    name: (state.speaker && state.speaker.node) || name,
    silence,
    down: '',
    status: state.ready === false ? 'not ready' : 'ready',
    version: (state.speaker && state.speaker.version) || '',
    announced: list(state.announced).map(one => one.address),
    routes: list(state.bgp && state.bgp.routes).map(one => one.prefix),
    problems: [...list(state.wire), ...list(state.apiWrites)],
    shares: list(state.spread && state.spread.addresses),
    spreadProblem: (state.spread && state.spread.problem) || '',
    downNodes: list(state.downNodes),
    failedNodes: list(state.failedNodes),
    standsInFor: list(state.standsInFor),
    allocator: state.allocator && (state.allocator.holding || state.allocator.planning)
      ? state.allocator : null,
  };
}

/** Returns the most detailed evidence for each node that a speaker considers down. */
function downNodes(all) {
  return new Map([
    ...all.flatMap(node => node.downNodes).map(name => [name, 'no speaker hears it']),
    ...[...failures(all).values()].filter(one => one.check === 'kubelet')
      .map(one => [one.node, one.message]),
    ...list(cluster.deadNodes).map(one => [one.node, one.message]),
  ]);
}

function hasStatus(all, name, status) {
  return all.some(node => node.name === name && node.status === status);
}

/** A speaker that cannot be asked may be the allocator. */
function anyUnknown(all) {
  return all.some(node => node.status === 'unknown');
}

/** Collects failed node checks from all speakers, because a failing node may not respond. */
function failures(all) {
  return new Map(all.flatMap(node => node.failedNodes).map(one => [one.node, one]));
}

function speakerCell(node, failure) {
  return failure && !node.down
    ? element('span', `${node.status}; the node fails the ${failure.check} check`, 'bad')
    : element('span', node.status, node.status === 'ready' ? 'good' : 'bad');
}

function problems(all, allocator) {
  const found = [];
  const isUp = one => !hasStatus(all, one.node, 'down');
  [...failures(all).values()].filter(isUp)
    .forEach(one => found.push([one.node, `${one.message}; ${one.fix}`]));
  if (allocator ? !allocator.holding : !anyUnknown(all)) {
    found.push(['cluster', 'no speaker allocates: new Services get no address']);
  }
  for (const node of all) {
    if (node.down) {
      found.push([node.name, `the node is down; ${node.down}; ${CHECK_NODE}`]);
    } else if (node.status === 'unknown') {
      found.push([node.name, `the state of its speaker is unknown: ${node.silence}`]);
    } else if (node.silence) {
      found.push([node.name, `its speaker is silent: ${node.silence}`]);
    }
    node.problems.forEach(one => found.push([node.name, `${one.message}; ${one.fix}`]));
    if (node.spreadProblem) {
      found.push([node.name, `it cannot spread addresses: ${node.spreadProblem}`]);
    }
  }
  list(cluster.deadNodes).filter(isUp).forEach(one => found.push([one.node, one.message]));
  if (allocator) {
    list(allocator.problems).forEach(one => found.push([
      one.object, [one.field, one.message].filter(text => text).join(': ') + `; ${one.fix}`]));
    list(allocator.unassigned).forEach(one => found.push([
      `Service ${one.service}`, `no address: ${one.reason}`]));
    list(allocator.unannounced).forEach(one => found.push([one.address, one.reason]));
  }
  return found;
}

/** Returns a key that sorts IPv4 addresses numerically, and before IPv6 addresses. */
function sortable(address) {
  return address.includes(':') ? `~${address}`
    : address.split('.').map(part => part.padStart(6, '0')).join('.');
}

function addresses(all) {
  const rows = new Map();
  for (const one of list(cluster.plan && cluster.plan.assignments)) {
    rows.set(one.address, {
      address: one.address,
      services: list(one.services),
      candidates: list(one.candidates).map(candidate => candidate.node),
      by: [],
    });
  }
  for (const node of all) {
    for (const address of node.announced) {
      if (!rows.has(address)) {
        rows.set(address, {address, services: [], candidates: [], by: []});
      }
      rows.get(address).by.push(node.name);
    }
    for (const prefix of node.routes) {
      const address = prefix.replace(/\/(32|128)$/, '');
      if (!rows.has(address)) {
        rows.set(address, {address, services: [], candidates: [], by: []});
      }
      rows.get(address).by.push(`${node.name} (BGP)`);
    }
  }
  for (const row of rows.values()) {
    const owner = row.candidates[0];
    const standIns = all.filter(node => node.standsInFor.includes(owner)).map(node => node.name);
    if (row.by.length === 0 && hasStatus(all, owner, 'unknown')) {
      row.by.push(`unknown (planned: ${owner})`);
      row.candidates.shift();
    } else if (row.by.length === 0 && standIns.length > 0 && !hasStatus(all, owner, 'down')) {
      row.by.push(`${owner} (standing in: ${standIns.join(', ')})`);
      row.candidates.shift();
    }
  }
  return [...rows.values()].sort((a, b) => sortable(a.address) < sortable(b.address) ? -1 : 1);
}

function showAddresses() {
  const query = document.getElementById('find').value.trim().toLowerCase();
  const all = nodes();
  const rows = addresses(all).map(one => [
    one.address,
    one.services.join(', '),
    one.by.length ? one.by.join(', ') : element('span', 'nobody', 'bad'),
    one.candidates.filter(node => !one.by.includes(node))
      .map(node => hasStatus(all, node, 'down') ? `${node} (down)` : node).join(', '),
  ]);
  fill('addresses', rows.filter(row => !query
    || row.some(cell => (cell.textContent || cell).toString().toLowerCase().includes(query))));
}

function showShares(all) {
  const rows = all
    .flatMap(node => node.shares.map(one => [
      one.address,
      node.name,
      `${one.percent} %`,
      one.packets.toLocaleString(),
      one.bytes.toLocaleString(),
    ]))
    .sort((a, b) => sortable(a[0]).localeCompare(sortable(b[0])));
  document.getElementById('shares').hidden = rows.length === 0;
  fill('shares', rows);
}

function usage(used, free) {
  if (used + free === 0) {
    return '';
  }
  const cell = document.createElement('span');
  const bar = document.createElement('progress');
  bar.max = used + free;
  bar.value = used;
  bar.setAttribute('aria-hidden', 'true');
  bar.className = free === 0 ? 'full' : '';
  cell.append(`${used} in use, ${free > 1e6 ? 'plenty' : free} free`, bar);
  return cell;
}

function showTakeovers(allocator) {
  list(allocator && allocator.moves).forEach(one => takeovers.set(`${one.at} ${one.address}`, one));
  const rows = [...takeovers.values()]
    .sort((a, b) => a.at < b.at ? 1 : -1)
    .map(one => {
      const time = element('time', new Date(one.at).toLocaleString());
      time.dateTime = one.at;
      return [time, one.address, one.from, one.to, one.reason];
    });
  fill('moves', rows);
}

function show() {
  const all = nodes();
  const allocatorNode = all.find(node => node.allocator);
  const allocator = allocatorNode && allocatorNode.allocator;
  const number = list(cluster.plan && cluster.plan.assignments).length;
  document.getElementById('summary').textContent =
    `${count(all.length, 'node', 'nodes')}, ${count(number, 'address', 'addresses')}; `
    + (allocatorNode
      ? `${allocatorNode.name} ${allocator.holding ? 'allocates' : 'plans, and waits for the Lease'}`
      : anyUnknown(all) ? 'the allocator is unknown' : 'nobody allocates');

  const problemRows = problems(all, allocator);
  document.getElementById('problems').hidden = problemRows.length === 0;
  fill('problems', problemRows);
  document.title = problemRows.length ? `(${problemRows.length}) Herald` : 'Herald';

  const failed = failures(all);
  fill('nodes', all.map(node => [
    node.name,
    speakerCell(node, failed.get(node.name)),
    node.status === 'unknown' ? 'unknown' : String(node.announced.length + node.routes.length),
    node.version,
  ]));
  showAddresses();
  showShares(all);
  fill('pools', list(allocator && allocator.pools).map(pool => [
    pool.pool,
    usage(pool.assignedIPv4, pool.availableIPv4),
    usage(pool.assignedIPv6, pool.availableIPv6),
  ]));
  showTakeovers(allocator);
}

function showStatus(text, className) {
  const line = document.getElementById('freshness');
  if (line.textContent !== text) {
    line.textContent = text;
    line.className = className;
  }
}

async function poll() {
  try {
    const response = await fetch('cluster', {cache: 'no-store'});
    if (!response.ok) {
      throw new Error((await response.text()) || `status ${response.status}`);
    }
    cluster = await response.json();
    show();
    showStatus('Live', 'good');
  } catch (error) {
    showStatus(`No response, retrying. This page may be out of date. ${error.message}`, 'bad');
  }
  setTimeout(poll, POLL_INTERVAL_MILLIS);
}

document.getElementById('find').addEventListener('input', () => cluster && showAddresses());
poll();
