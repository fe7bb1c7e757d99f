# Objects that a configuration must not have, one for each rule of validation. Each is added to a valid
# configuration: IPAddressPool "good" (10.0.0.0/24, fd00::/64) and L2Advertisement "good", for all
# pools. Tests of several modules read this file.
#
# object  kind and name of the bad object (BGPPeer: v1beta2)
# spec    its spec
# beside  other objects that are added with it, valid by themselves
# field   the field that the error must name
# says    words of the error

# ---- IPAddressPool
- {object: IPAddressPool/bad, spec: {}, field: spec.addresses, says: is empty}
- {object: IPAddressPool/bad, spec: {addresses: []}, field: spec.addresses, says: is empty}
- {object: IPAddressPool/bad, spec: {addresses: 10.1.0.0/24}, field: spec.addresses, says: is not a list}
- {object: IPAddressPool/bad, spec: {addresses: [x]}, field: 'spec.addresses[0]', says: '"x"'}
- {object: IPAddressPool/bad, spec: {addresses: [10.1.0.1]}, field: 'spec.addresses[0]', says: neither a CIDR}
- {object: IPAddressPool/bad, spec: {addresses: [10.1.0.0/24, 10.2.0.0/33]}, field: 'spec.addresses[1]', says: /33}
- {object: IPAddressPool/bad, spec: {addresses: [10.1.0.9-10.1.0.1]}, field: 'spec.addresses[0]', says: ends before}
- {object: IPAddressPool/bad, spec: {addresses: ['10.1.0.1-2001:db9::1']}, field: 'spec.addresses[0]', says: mixes}
- {object: IPAddressPool/bad, spec: {addresses: [10.1.0.0/24, 10.1.0.7-10.1.0.8]}, field: 'spec.addresses[1]', says: overlaps}
- {object: IPAddressPool/bad, spec: {addresses: [10.0.0.128/25]}, field: 'spec.addresses[0]', says: IPAddressPool herald-system/good}
- {object: IPAddressPool/bad, spec: {addresses: [10.1.0.0/24], autoAssign: maybe}, field: spec.autoAssign, says: boolean}
- {object: IPAddressPool/bad, spec: {addresses: [10.1.0.0/24], avoidBuggyIPs: 1}, field: spec.avoidBuggyIPs, says: boolean}
- {object: IPAddressPool/bad, spec: {addresses: [10.1.0.0/24], serviceAllocation: {priority: high}}, field: spec.serviceAllocation.priority, says: whole number}
- {object: IPAddressPool/bad, spec: {addresses: [10.1.0.0/24], serviceAllocation: {namespaces: [a, a]}}, field: 'spec.serviceAllocation.namespaces[1]', says: appears twice}
- {object: IPAddressPool/bad, spec: {addresses: [10.1.0.0/24], serviceAllocation: {namespaceSelectors: [{}, {}]}}, field: 'spec.serviceAllocation.namespaceSelectors[1]', says: appears twice}
- {object: IPAddressPool/bad, spec: {addresses: [10.1.0.0/24], serviceAllocation: {serviceSelectors: [{matchLabels: {-a: b}}]}}, field: 'spec.serviceAllocation.serviceSelectors[0].matchLabels', says: not a label key}

# ---- L2Advertisement
- {object: L2Advertisement/bad, spec: {ipAddressPools: [good, good]}, field: 'spec.ipAddressPools[1]', says: appears twice}
- {object: L2Advertisement/bad, spec: {ipAddressPools: good}, field: spec.ipAddressPools, says: is not a list}
- {object: L2Advertisement/bad, spec: {ipAddressPoolSelectors: [{}, {}]}, field: 'spec.ipAddressPoolSelectors[1]', says: appears twice}
- {object: L2Advertisement/bad, spec: {nodeSelectors: [{}, {}]}, field: 'spec.nodeSelectors[1]', says: appears twice}
- {object: L2Advertisement/bad, spec: {nodeSelectors: [{matchExpressions: [{key: a, operator: Near, values: [b]}]}]}, field: 'spec.nodeSelectors[0].matchExpressions[0].operator', says: unknown operator}
- {object: L2Advertisement/bad, spec: {nodeSelectors: [{matchExpressions: [{key: a, operator: In}]}]}, field: 'spec.nodeSelectors[0].matchExpressions[0].values', says: is empty}
- {object: L2Advertisement/bad, spec: {nodeSelectors: [{matchExpressions: [{key: a, operator: Exists, values: [b]}]}]}, field: 'spec.nodeSelectors[0].matchExpressions[0].values', says: must be empty}
- {object: L2Advertisement/bad, spec: {nodeSelectors: [{matchExpressions: [{operator: Exists}]}]}, field: 'spec.nodeSelectors[0].matchExpressions[0].key', says: is missing}
- {object: L2Advertisement/bad, spec: {nodeSelectors: [{matchLabels: {a: not ok}}]}, field: 'spec.nodeSelectors[0].matchLabels', says: not a label value}
- {object: L2Advertisement/bad, spec: {interfaces: [[eth0]]}, field: 'spec.interfaces[0]', says: is not a string}
- {object: L2Advertisement/bad, spec: {serviceSelectors: [{}, {}]}, field: 'spec.serviceSelectors[1]', says: appears twice}
- {object: L2Advertisement/bad, spec: {preferredNodeSelectors: [{preference: {}}]}, field: 'spec.preferredNodeSelectors[0].weight', says: is missing}
- {object: L2Advertisement/bad, spec: {preferredNodeSelectors: [{weight: 101, preference: {}}]}, field: 'spec.preferredNodeSelectors[0].weight', says: out of range}
- {object: L2Advertisement/bad, spec: {preferredNodeSelectors: [{weight: 0, preference: {}}]}, field: 'spec.preferredNodeSelectors[0].weight', says: out of range}
- {object: L2Advertisement/bad, spec: {preferredNodeSelectors: [{weight: 5}]}, field: 'spec.preferredNodeSelectors[0].preference', says: is missing}

# ---- BGPPeer
- {object: BGPPeer/bad, spec: {}, field: spec.myASN, says: is missing}
- {object: BGPPeer/bad, spec: {myASN: 0, peerASN: 2, peerAddress: 10.9.0.1}, field: spec.myASN, says: out of range}
- {object: BGPPeer/bad, spec: {myASN: 4294967296, peerASN: 2, peerAddress: 10.9.0.1}, field: spec.myASN, says: out of range}
- {object: BGPPeer/bad, spec: {myASN: 1, peerAddress: 10.9.0.1}, field: spec.peerASN, says: is missing}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, dynamicASN: external, peerAddress: 10.9.0.1}, field: spec.peerASN, says: cannot be used with dynamicASN}
- {object: BGPPeer/bad, spec: {myASN: 1, dynamicASN: any, peerAddress: 10.9.0.1}, field: spec.dynamicASN, says: unknown value}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, localASN: 0, peerAddress: 10.9.0.1}, field: spec.localASN, says: out of range}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2}, field: spec.peerAddress, says: is missing}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, interface: eth0}, field: spec.peerAddress, says: cannot be used with interface}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, peerAddress: router}, field: spec.peerAddress, says: not an IP address}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, sourceAddress: 10.9.0}, field: spec.sourceAddress, says: not an IP address}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, routerID: one}, field: spec.routerID, says: not an IP address}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, peerPort: 16385}, field: spec.peerPort, says: out of range}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, holdTime: soon}, field: spec.holdTime, says: not a duration}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, holdTime: 2900ms}, field: spec.holdTime, says: below 3 s}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, holdTime: 19h}, field: spec.holdTime, says: more than BGP}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, holdTime: 30s, keepaliveTime: 31s}, field: spec.keepaliveTime, says: longer than holdTime}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, holdTime: 0s, keepaliveTime: 1s}, field: spec.keepaliveTime, says: longer than holdTime}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, keepaliveTime: -1s}, field: spec.keepaliveTime, says: not a duration}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, connectTime: 500ms}, field: spec.connectTime, says: whole seconds}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, connectTime: 1500ms}, field: spec.connectTime, says: whole seconds}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, connectTime: 65536s}, field: spec.connectTime, says: whole seconds}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, nodeSelectors: [{}, {}]}, field: 'spec.nodeSelectors[1]', says: appears twice}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, password: p, passwordSecret: {name: s}}, field: spec.password, says: cannot be used with passwordSecret}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, passwordSecret: {name: s, namespace: default}}, field: spec.passwordSecret.namespace, says: the Secret is in namespace}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, bfdProfile: fast}, field: spec.bfdProfile, says: there is no BFDProfile}
- {object: BGPPeer/bad, spec: {myASN: 1, peerASN: 1, peerAddress: 10.9.0.1, ebgpMultiHop: true}, field: spec.ebgpMultiHop, says: another AS}
- object: BGPPeer/twice
  spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1}
  beside: {BGPPeer/first: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, nodeSelectors: [{matchLabels: {a: b}}]}}
  field: spec.peerAddress
  says: BGPPeer herald-system/first
- object: BGPPeer/twice
  spec: {myASN: 1, dynamicASN: external, interface: eth0}
  beside: {BGPPeer/first: {myASN: 1, peerASN: 2, interface: eth0}}
  field: spec.interface
  says: BGPPeer herald-system/first
- object: BGPPeer/bad
  spec: {myASN: 1, peerASN: 2, peerAddress: '2001:db8:9::1', bfdProfile: echo}
  beside:
    BFDProfile/echo: {echoMode: true}
    BGPAdvertisement/all: {}
  field: spec.bfdProfile
  says: IPAddressPool herald-system/good has IPv6 addresses

# ---- BGPAdvertisement
- {object: BGPAdvertisement/bad, spec: {aggregationLength: 0}, field: spec.aggregationLength, says: out of range}
- {object: BGPAdvertisement/bad, spec: {aggregationLength: 33}, field: spec.aggregationLength, says: out of range}
- {object: BGPAdvertisement/bad, spec: {aggregationLengthV6: 129}, field: spec.aggregationLengthV6, says: out of range}
- {object: BGPAdvertisement/bad, spec: {aggregationLength: 23}, field: spec.aggregationLength, says: IPAddressPool herald-system/good}
- {object: BGPAdvertisement/bad, spec: {aggregationLengthV6: 63}, field: spec.aggregationLengthV6, says: IPAddressPool herald-system/good}
- {object: BGPAdvertisement/bad, spec: {localPref: -1}, field: spec.localPref, says: out of range}
- {object: BGPAdvertisement/bad, spec: {localPref: 4294967296}, field: spec.localPref, says: out of range}
- {object: BGPAdvertisement/bad, spec: {communities: ['65536:1']}, field: 'spec.communities[0]', says: not a BGP community}
- {object: BGPAdvertisement/bad, spec: {communities: ['large:1:2:4294967296']}, field: 'spec.communities[0]', says: not a BGP community}
- {object: BGPAdvertisement/bad, spec: {communities: [nobody]}, field: 'spec.communities[0]', says: no Community defines}
- {object: BGPAdvertisement/bad, spec: {communities: ['1:0', '1:1', '1:2', '1:3', '1:4', '1:5', '1:6', '1:7', '1:8', '1:9', '1:10', '1:11', '1:12', '1:13', '1:14', '1:15', '1:16', '1:17', '1:18', '1:19', '1:20', '1:21', '1:22', '1:23', '1:24', '1:25', '1:26', '1:27', '1:28', '1:29', '1:30', '1:31', '1:32', '1:33', '1:34', '1:35', '1:36', '1:37', '1:38', '1:39', '1:40', '1:41', '1:42', '1:43', '1:44', '1:45', '1:46', '1:47', '1:48', '1:49', '1:50', '1:51', '1:52', '1:53', '1:54', '1:55', '1:56', '1:57', '1:58', '1:59', '1:60', '1:61', '1:62', '1:63']}, field: spec.communities, says: has 64 entries}
- {object: BGPAdvertisement/bad, spec: {communities: ['1:1', '1:1']}, field: 'spec.communities[1]', says: appears twice}
- {object: BGPAdvertisement/bad, spec: {ipAddressPools: [good, good]}, field: 'spec.ipAddressPools[1]', says: appears twice}
- {object: BGPAdvertisement/bad, spec: {ipAddressPoolSelectors: [{}, {}]}, field: 'spec.ipAddressPoolSelectors[1]', says: appears twice}
- {object: BGPAdvertisement/bad, spec: {nodeSelectors: [{}, {}]}, field: 'spec.nodeSelectors[1]', says: appears twice}
- {object: BGPAdvertisement/bad, spec: {peers: [a, a]}, field: 'spec.peers[1]', says: appears twice}
- {object: BGPAdvertisement/bad, spec: {serviceSelectors: [{}, {}]}, field: 'spec.serviceSelectors[1]', says: appears twice}
- {object: BGPAdvertisement/bad, spec: {serviceSelectors: [{}], aggregationLength: 24}, field: spec.serviceSelectors, says: aggregation length}
- object: BGPAdvertisement/second
  spec: {localPref: 100}
  beside: {BGPAdvertisement/first: {localPref: 200}}
  field: spec.localPref
  says: BGPAdvertisement herald-system/first

# ---- BFDProfile
- {object: BFDProfile/bad, spec: {receiveInterval: 9}, field: spec.receiveInterval, says: out of range}
- {object: BFDProfile/bad, spec: {transmitInterval: 60001}, field: spec.transmitInterval, says: out of range}
- {object: BFDProfile/bad, spec: {echoInterval: 300ms}, field: spec.echoInterval, says: not a whole number}
- {object: BFDProfile/bad, spec: {detectMultiplier: 1}, field: spec.detectMultiplier, says: out of range}
- {object: BFDProfile/bad, spec: {minimumTtl: 255}, field: spec.minimumTtl, says: out of range}
- {object: BFDProfile/bad, spec: {echoMode: 'on please'}, field: spec.echoMode, says: boolean}
- {object: BFDProfile/bad, spec: {passiveMode: [true]}, field: spec.passiveMode, says: boolean}

# ---- Community
- {object: Community/bad, spec: {communities: [{name: a}]}, field: 'spec.communities[0].value', says: is missing}
- {object: Community/bad, spec: {communities: [{name: a, value: '1:65536'}]}, field: 'spec.communities[0].value', says: not a BGP community}
- {object: Community/bad, spec: {communities: [{name: a, value: '1:1'}, {name: a, value: '1:2'}]}, field: 'spec.communities[1].name', says: appears twice}
- object: Community/second
  spec: {communities: [{name: a, value: '1:1'}]}
  beside: {Community/first: {communities: [{name: a, value: '1:1'}]}}
  field: 'spec.communities[0].name'
  says: Community herald-system/first
