# v1beta1 and v1beta2 without a conversion webhook. With strategy None the API server changes the
# apiVersion of an object and nothing else, then prunes it by the schema of the version it is served as.
# Nothing is lost, because both versions have one schema, that of v1beta2 (a test compares them), and
# every field of v1beta1 is a field of v1beta2 with the same name, type and meaning. One thing follows:
# an object written as v1beta1 may use the newer fields as well. The one rule in which the versions
# differ, peerPort 0 (v1beta1: the default port), looks at the apiVersion.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bgppeers.metallb.io
  annotations:
    # Argo CD and Flux delete what their source no longer has: never this, since pools would go with it.
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: metallb.io
  scope: Namespaced
  names:
    kind: BGPPeer
    listKind: BGPPeerList
    plural: bgppeers
    singular: bgppeer
  conversion:
    strategy: None
    # What a removed MetalLB left may convert by a webhook, which the strategy alone would leave in place.
    webhook: null
  versions:
    - name: v1beta2
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Address
          type: string
          jsonPath: .spec.peerAddress
        - name: ASN
          type: string
          jsonPath: .spec.peerASN
        - name: BFD Profile
          type: string
          jsonPath: .spec.bfdProfile
        - name: Multi Hops
          type: string
          jsonPath: .spec.ebgpMultiHop
      schema:
        openAPIV3Schema:
          description: A BGP neighbor of the nodes.
          type: object
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
            spec:
              type: object
              required: [myASN]
              properties:
                myASN:
                  description: The AS number of the nodes' end of the session.
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 4294967295
                  x-kubernetes-validations:
                    - rule: self != 0
                      message: myASN must not be 0
                peerASN:
                  description: The neighbor's AS number. Exactly one of peerASN and dynamicASN is given.
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 4294967295
                dynamicASN:
                  description: Accept any AS number of the neighbor that makes the session internal or external.
                  type: string
                  maxLength: 8
                  enum: [internal, external]
                localASN:
                  description: An AS number to show the neighbor in place of myASN.
                  type: integer
                  format: int64
                  minimum: 1
                  maximum: 4294967295
                peerAddress:
                  description: The neighbor's address. Exactly one of peerAddress and interface is given.
                  type: string
                  maxLength: 45
                  x-kubernetes-validations:
                    - rule: self == '' || self.matches('^((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])[.]){3}(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])$') || self.matches('^[0-9A-Fa-f]*:[0-9A-Fa-f:]*(:(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])([.](25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])){3})?$') && !self.matches('[0-9A-Fa-f]{5}|:::|::.*::') && self.matches('::|^([0-9A-Fa-f]{1,4}:){7}[0-9A-Fa-f]{1,4}$|[.]')
                      message: must be an IP address such as 10.0.0.1 or 2001:db8::1
                interface:
                  description: The node's interface that leads to an unnumbered neighbor.
                  type: string
                  maxLength: 15
                sourceAddress:
                  description: The node's address that the session comes from.
                  type: string
                  maxLength: 45
                  x-kubernetes-validations:
                    - rule: self == '' || self.matches('^((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])[.]){3}(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])$') || self.matches('^[0-9A-Fa-f]*:[0-9A-Fa-f:]*(:(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])([.](25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])){3})?$') && !self.matches('[0-9A-Fa-f]{5}|:::|::.*::') && self.matches('::|^([0-9A-Fa-f]{1,4}:){7}[0-9A-Fa-f]{1,4}$|[.]')
                      message: must be an IP address such as 10.0.0.1 or 2001:db8::1
                routerID:
                  description: The BGP identifier of the nodes' end of the session.
                  type: string
                  maxLength: 45
                  x-kubernetes-validations:
                    - rule: self == '' || self.matches('^((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])[.]){3}(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])$') || self.matches('^[0-9A-Fa-f]*:[0-9A-Fa-f:]*(:(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])([.](25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])){3})?$') && !self.matches('[0-9A-Fa-f]{5}|:::|::.*::') && self.matches('::|^([0-9A-Fa-f]{1,4}:){7}[0-9A-Fa-f]{1,4}$|[.]')
                      message: must be an IP address such as 10.0.0.1 or 2001:db8::1
                peerPort:
                  description: The neighbor's TCP port.
                  type: integer
                  minimum: 0
                  maximum: 16384
                  default: 179
                holdTime:
                  description: The hold time proposed to the neighbor, such as 90s. 0s, or 3s at least.
                  type: string
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self == '0' || self.matches('^(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+$') && (duration(self) < duration('1s') || duration(self) >= duration('3s'))
                      message: holdTime must be a duration such as 90s, 0s or at least 3s
                    - rule: self == '0' || !self.matches('^(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+$') || duration(self) < duration('65536s')
                      message: holdTime must be at most 65535s, as BGP counts it in 16 bits
                keepaliveTime:
                  description: The time between keepalives, at most holdTime. A third of holdTime if absent.
                  type: string
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self == '0' || self.matches('^(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+$')
                      message: keepaliveTime must be a duration such as 30s
                connectTime:
                  description: How long to wait before the next attempt to connect, 1s to 65535s in whole seconds.
                  type: string
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self.matches('^(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+$') && duration(self) >= duration('1s') && duration(self) <= duration('65535s') && duration(self).getMilliseconds() % 1000 == 0
                      message: connectTime must be a duration between 1s and 65535s, in whole seconds
                nodeSelectors:
                  description: Nodes that match any of these connect to the neighbor. Empty means every node.
                  type: array
                  maxItems: 1024
                  x-kubernetes-list-type: set
                  items:
                    description: All of matchLabels and matchExpressions must hold. Empty matches everything.
                    type: object
                    x-kubernetes-map-type: atomic
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                          maxLength: 63
                          pattern: '^([A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?)?$'
                      matchExpressions:
                        type: array
                        maxItems: 32
                        x-kubernetes-list-type: atomic
                        items:
                          type: object
                          required: [key, operator]
                          properties:
                            key:
                              type: string
                              minLength: 1
                              maxLength: 317
                              pattern: '^([a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?$'
                            operator:
                              type: string
                              maxLength: 12
                              enum: [In, NotIn, Exists, DoesNotExist]
                            values:
                              type: array
                              x-kubernetes-list-type: atomic
                              items:
                                type: string
                                maxLength: 63
                                pattern: '^([A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?)?$'
                          x-kubernetes-validations:
                            - rule: (self.operator == 'In' || self.operator == 'NotIn') == (has(self.values) && size(self.values) > 0)
                              message: values must be given for the operators In and NotIn, and left out for Exists and DoesNotExist
                password:
                  description: The TCP MD5 password in plain text. passwordSecret is the better choice.
                  type: string
                  maxLength: 1024
                passwordSecret:
                  description: A Secret of type kubernetes.io/basic-auth in Herald's namespace, key password.
                  type: object
                  x-kubernetes-map-type: atomic
                  properties:
                    name:
                      type: string
                      maxLength: 253
                    namespace:
                      type: string
                      maxLength: 63
                bfdProfile:
                  description: The BFDProfile that watches the session. None if absent.
                  type: string
                  maxLength: 253
                enableGracefulRestart:
                  description: Keep the routes of a restarting speaker. Fixed at creation.
                  type: boolean
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: enableGracefulRestart cannot be changed, delete the BGPPeer and create it anew
                ebgpMultiHop:
                  description: The neighbor of an external session is more than one hop away.
                  type: boolean
                vrf:
                  description: The VRF of the node that the session lives in.
                  type: string
                  maxLength: 15
                disableMP:
                  description: Deprecated and without effect.
                  type: boolean
                  default: false
                dualStackAddressFamily:
                  description: Announce IPv4 and IPv6 prefixes over this one session.
                  type: boolean
                  default: false
              x-kubernetes-validations:
                - rule: (has(self.peerASN) && self.peerASN != 0) != has(self.dynamicASN)
                  message: exactly one of peerASN and dynamicASN must be given
                - rule: (has(self.peerAddress) && self.peerAddress != '') != (has(self.interface) && self.interface != '')
                  message: exactly one of peerAddress and interface must be given
                - rule: "!(has(self.password) && self.password != '' && has(self.passwordSecret) && has(self.passwordSecret.name) && self.passwordSecret.name != '')"
                  message: password and passwordSecret must not both be given
                - rule: "!(has(self.ebgpMultiHop) && self.ebgpMultiHop && has(self.peerASN) && self.peerASN == self.myASN)"
                  message: ebgpMultiHop must not be set for an internal session, where peerASN equals myASN
                - rule: "!has(self.holdTime) || !has(self.keepaliveTime) || self.keepaliveTime == '0' || !self.keepaliveTime.matches('^(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+$') || self.holdTime != '0' && (!self.holdTime.matches('^(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+$') || duration(self.keepaliveTime) <= duration(self.holdTime))"
                  message: keepaliveTime must not be longer than holdTime
                - rule: has(self.holdTime) || !has(self.keepaliveTime) || self.keepaliveTime == '0' || !self.keepaliveTime.matches('^(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+$') || duration(self.keepaliveTime) < duration('21846s')
                  message: keepaliveTime must be at most 21845s without a holdTime, which is three times as long then and at most 65535s
            status:
              type: object
              properties:
                conditions:
                  description: Each is there only while something is wrong, and says what. Valid is False while Herald cannot use the object as it is, WarningsAbsent while it can, but part of it has no effect.
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, lastTransitionTime, reason, message]
                    properties:
                      type:
                        type: string
                      status:
                        type: string
                        enum: ["True", "False", Unknown]
                      lastTransitionTime:
                        type: string
                        format: date-time
                      reason:
                        type: string
                      message:
                        type: string
          x-kubernetes-validations:
            - rule: self.apiVersion != 'metallb.io/v1beta2' || !has(self.spec) || !has(self.spec.peerPort) || self.spec.peerPort != 0
              message: spec.peerPort must be between 1 and 16384
    - name: v1beta1
      served: true
      storage: false
      deprecated: true
      deprecationWarning: metallb.io/v1beta1 BGPPeer is deprecated, use metallb.io/v1beta2
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Address
          type: string
          jsonPath: .spec.peerAddress
        - name: ASN
          type: string
          jsonPath: .spec.peerASN
        - name: BFD Profile
          type: string
          jsonPath: .spec.bfdProfile
        - name: Multi Hops
          type: string
          jsonPath: .spec.ebgpMultiHop
      schema:
        openAPIV3Schema:
          description: A BGP neighbor of the nodes.
          type: object
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
            spec:
              type: object
              required: [myASN]
              properties:
                myASN:
                  description: The AS number of the nodes' end of the session.
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 4294967295
                  x-kubernetes-validations:
                    - rule: self != 0
                      message: myASN must not be 0
                peerASN:
                  description: The neighbor's AS number. Exactly one of peerASN and dynamicASN is given.
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 4294967295
                dynamicASN:
                  description: Accept any AS number of the neighbor that makes the session internal or external.
                  type: string
                  maxLength: 8
                  enum: [internal, external]
                localASN:
                  description: An AS number to show the neighbor in place of myASN.
                  type: integer
                  format: int64
                  minimum: 1
                  maximum: 4294967295
                peerAddress:
                  description: The neighbor's address. Exactly one of peerAddress and interface is given.
                  type: string
                  maxLength: 45
                  x-kubernetes-validations:
                    - rule: self == '' || self.matches('^((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])[.]){3}(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])$') || self.matches('^[0-9A-Fa-f]*:[0-9A-Fa-f:]*(:(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])([.](25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])){3})?$') && !self.matches('[0-9A-Fa-f]{5}|:::|::.*::') && self.matches('::|^([0-9A-Fa-f]{1,4}:){7}[0-9A-Fa-f]{1,4}$|[.]')
                      message: must be an IP address such as 10.0.0.1 or 2001:db8::1
                interface:
                  description: The node's interface that leads to an unnumbered neighbor.
                  type: string
                  maxLength: 15
                sourceAddress:
                  description: The node's address that the session comes from.
                  type: string
                  maxLength: 45
                  x-kubernetes-validations:
                    - rule: self == '' || self.matches('^((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])[.]){3}(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])$') || self.matches('^[0-9A-Fa-f]*:[0-9A-Fa-f:]*(:(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])([.](25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])){3})?$') && !self.matches('[0-9A-Fa-f]{5}|:::|::.*::') && self.matches('::|^([0-9A-Fa-f]{1,4}:){7}[0-9A-Fa-f]{1,4}$|[.]')
                      message: must be an IP address such as 10.0.0.1 or 2001:db8::1
                routerID:
                  description: The BGP identifier of the nodes' end of the session.
                  type: string
                  maxLength: 45
                  x-kubernetes-validations:
                    - rule: self == '' || self.matches('^((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])[.]){3}(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])$') || self.matches('^[0-9A-Fa-f]*:[0-9A-Fa-f:]*(:(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])([.](25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])){3})?$') && !self.matches('[0-9A-Fa-f]{5}|:::|::.*::') && self.matches('::|^([0-9A-Fa-f]{1,4}:){7}[0-9A-Fa-f]{1,4}$|[.]')
                      message: must be an IP address such as 10.0.0.1 or 2001:db8::1
                peerPort:
                  description: The neighbor's TCP port.
                  type: integer
                  minimum: 0
                  maximum: 16384
                  default: 179
                holdTime:
                  description: The hold time proposed to the neighbor, such as 90s. 0s, or 3s at least.
                  type: string
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self == '0' || self.matches('^(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+$') && (duration(self) < duration('1s') || duration(self) >= duration('3s'))
                      message: holdTime must be a duration such as 90s, 0s or at least 3s
                    - rule: self == '0' || !self.matches('^(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+$') || duration(self) < duration('65536s')
                      message: holdTime must be at most 65535s, as BGP counts it in 16 bits
                keepaliveTime:
                  description: The time between keepalives, at most holdTime. A third of holdTime if absent.
                  type: string
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self == '0' || self.matches('^(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+$')
                      message: keepaliveTime must be a duration such as 30s
                connectTime:
                  description: How long to wait before the next attempt to connect, 1s to 65535s in whole seconds.
                  type: string
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self.matches('^(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+$') && duration(self) >= duration('1s') && duration(self) <= duration('65535s') && duration(self).getMilliseconds() % 1000 == 0
                      message: connectTime must be a duration between 1s and 65535s, in whole seconds
                nodeSelectors:
                  description: Nodes that match any of these connect to the neighbor. Empty means every node.
                  type: array
                  maxItems: 1024
                  x-kubernetes-list-type: set
                  items:
                    description: All of matchLabels and matchExpressions must hold. Empty matches everything.
                    type: object
                    x-kubernetes-map-type: atomic
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                          maxLength: 63
                          pattern: '^([A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?)?$'
                      matchExpressions:
                        type: array
                        maxItems: 32
                        x-kubernetes-list-type: atomic
                        items:
                          type: object
                          required: [key, operator]
                          properties:
                            key:
                              type: string
                              minLength: 1
                              maxLength: 317
                              pattern: '^([a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?$'
                            operator:
                              type: string
                              maxLength: 12
                              enum: [In, NotIn, Exists, DoesNotExist]
                            values:
                              type: array
                              x-kubernetes-list-type: atomic
                              items:
                                type: string
                                maxLength: 63
                                pattern: '^([A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?)?$'
                          x-kubernetes-validations:
                            - rule: (self.operator == 'In' || self.operator == 'NotIn') == (has(self.values) && size(self.values) > 0)
                              message: values must be given for the operators In and NotIn, and left out for Exists and DoesNotExist
                password:
                  description: The TCP MD5 password in plain text. passwordSecret is the better choice.
                  type: string
                  maxLength: 1024
                passwordSecret:
                  description: A Secret of type kubernetes.io/basic-auth in Herald's namespace, key password.
                  type: object
                  x-kubernetes-map-type: atomic
                  properties:
                    name:
                      type: string
                      maxLength: 253
                    namespace:
                      type: string
                      maxLength: 63
                bfdProfile:
                  description: The BFDProfile that watches the session. None if absent.
                  type: string
                  maxLength: 253
                enableGracefulRestart:
                  description: Keep the routes of a restarting speaker. Fixed at creation.
                  type: boolean
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: enableGracefulRestart cannot be changed, delete the BGPPeer and create it anew
                ebgpMultiHop:
                  description: The neighbor of an external session is more than one hop away.
                  type: boolean
                vrf:
                  description: The VRF of the node that the session lives in.
                  type: string
                  maxLength: 15
                disableMP:
                  description: Deprecated and without effect.
                  type: boolean
                  default: false
                dualStackAddressFamily:
                  description: Announce IPv4 and IPv6 prefixes over this one session.
                  type: boolean
                  default: false
              x-kubernetes-validations:
                - rule: (has(self.peerASN) && self.peerASN != 0) != has(self.dynamicASN)
                  message: exactly one of peerASN and dynamicASN must be given
                - rule: (has(self.peerAddress) && self.peerAddress != '') != (has(self.interface) && self.interface != '')
                  message: exactly one of peerAddress and interface must be given
                - rule: "!(has(self.password) && self.password != '' && has(self.passwordSecret) && has(self.passwordSecret.name) && self.passwordSecret.name != '')"
                  message: password and passwordSecret must not both be given
                - rule: "!(has(self.ebgpMultiHop) && self.ebgpMultiHop && has(self.peerASN) && self.peerASN == self.myASN)"
                  message: ebgpMultiHop must not be set for an internal session, where peerASN equals myASN
                - rule: "!has(self.holdTime) || !has(self.keepaliveTime) || self.keepaliveTime == '0' || !self.keepaliveTime.matches('^(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+$') || self.holdTime != '0' && (!self.holdTime.matches('^(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+$') || duration(self.keepaliveTime) <= duration(self.holdTime))"
                  message: keepaliveTime must not be longer than holdTime
                - rule: has(self.holdTime) || !has(self.keepaliveTime) || self.keepaliveTime == '0' || !self.keepaliveTime.matches('^(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+$') || duration(self.keepaliveTime) < duration('21846s')
                  message: keepaliveTime must be at most 21845s without a holdTime, which is three times as long then and at most 65535s
            status:
              type: object
              properties:
                conditions:
                  description: Each is there only while something is wrong, and says what. Valid is False while Herald cannot use the object as it is, WarningsAbsent while it can, but part of it has no effect.
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, lastTransitionTime, reason, message]
                    properties:
                      type:
                        type: string
                      status:
                        type: string
                        enum: ["True", "False", Unknown]
                      lastTransitionTime:
                        type: string
                        format: date-time
                      reason:
                        type: string
                      message:
                        type: string
          x-kubernetes-validations:
            - rule: self.apiVersion != 'metallb.io/v1beta2' || !has(self.spec) || !has(self.spec.peerPort) || self.spec.peerPort != 0
              message: spec.peerPort must be between 1 and 16384
